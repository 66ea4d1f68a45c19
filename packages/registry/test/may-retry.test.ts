import type { KubernetesObject } from "@quorate/object";
import test, { type ExecutionContext } from "ava";
import { configMap, context, openStores } from "./support/open-stores.ts";
import { refusal } from "./support/refusal.ts";

const CONFLICTS = 150;

const setData = (data: Record<string, string>) => (current?: KubernetesObject) => ({ ...current!, data });

/** Another client changes the object while each of the first `CONFLICTS` attempts is admitted. */
async function overtakenWrite(t: ExecutionContext, verb: string, requireTime?: () => void): Promise<unknown> {
  const { configMaps } = await openStores(t);
  await configMaps.create(configMap("a"), context("ns"));
  let tries = 0;
  const admit = async () => {
    if (++tries <= CONFLICTS) await configMaps.update("ns", "a", setData({ n: `${tries}` }), context("ns"));
  };
  const write = context("ns", "", { admit, ...(requireTime && { requireTime }) });
  if (verb === "delete") await configMaps.delete("ns", "a", {}, write);
  else await configMaps.update("ns", "a", setData({ own: "1" }), write);
  return tries;
}

for (const verb of ["update", "delete"]) {
  test(`a client's ${verb} repeats for as long as others overtake it`, async (t) => {
    t.is(await overtakenWrite(t, verb, () => {}), CONFLICTS + 1);
  });

  test(`a client's ${verb} stops repeating when its time is up`, async (t) => {
    let left = CONFLICTS - 10;
    const requireTime = () => {
      if (left-- <= 0) throw new Error("timed out");
    };
    await t.throwsAsync(overtakenWrite(t, verb, requireTime), { message: "timed out" });
  });

  test(`the server's own ${verb}, which has no timeout, ends with a 409`, async (t) => {
    t.is((await refusal(t, overtakenWrite(t, verb))).code, 409);
  });
}
