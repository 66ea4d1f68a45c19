/**
 * The applied state at the start of a member in a run with scenarios: checked, and rebuilt by the product's
 * own code where a fault has damaged it. And the two control calls that such a member makes at the others.
 */
import { hasCode } from "@quorate/base";
import { type ControlResponse, loadAppliedState, type Replica } from "@quorate/replica";
import { type RebuildOptions, rebuildState } from "@quorate/store-server/rebuild-state";
import { type StateRequest, sendState } from "@quorate/store-server/state-transfer";
import type { SimStateStorage } from "./sim-state-storage.ts";

/** Resolves with whether the state was rebuilt; rejects where it is damaged and can't be. */
export async function rebuildIfDamaged(
  state: SimStateStorage,
  options: Omit<RebuildOptions<SimStateStorage>, "directory">,
): Promise<boolean> {
  try {
    await loadAppliedState({ ...options, state }, options.storeOptions);
    return false;
  } catch (error) {
    if (!hasCode(error, "STATE_DAMAGED", "CORRUPT") || error.details.isLogShort) throw error;
    const directory: RebuildOptions<SimStateStorage>["directory"] = {
      // No real file is found below this.
      path: import.meta.filename,
      rebuildState: async (fill) => {
        const staged = await state.stage();
        await staged.commit(await fill(staged.store));
        return state;
      },
    };
    await rebuildState({ ...options, directory }, error.message);
    return true;
  }
}

/** Responds to `status` and `state`. */
export async function handleControlRequest(replica: Replica, request: unknown): Promise<ControlResponse> {
  const asked = request as StateRequest | { readonly op: "status" };
  return asked.op === "state"
    ? { result: null, chunks: sendState(replica, asked) }
    : { result: replica.status() };
}
