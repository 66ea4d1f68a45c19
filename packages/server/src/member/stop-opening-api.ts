/** Stops a member's API server, whose start may still wait for a quorum, an etcd or a KMS plugin. */
import type { RunningApi } from "./serve-api.ts";

/** Resolves after promises that are already settled. */
export function settled(): Promise<undefined> {
  return new Promise((resolve) => setImmediate(() => resolve(undefined)));
}

/** Drains a server that is open; aborts a start, and does not wait for it. */
export async function stopOpeningApi(
  opening: Promise<Pick<RunningApi, "stop">>,
  givenUp: AbortController,
): Promise<void> {
  const api = await Promise.race([opening.catch(() => undefined), settled()]);
  givenUp.abort();
  await api?.stop();
}
