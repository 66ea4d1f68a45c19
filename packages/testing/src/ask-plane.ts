/** Calls a control endpoint of the control plane that `quorate test-env` has started. */
import { CodedError } from "@quorate/base";
import type { ClusterFlags } from "@quorate/client/find-cluster";
import { type JsonObject, objectJson, stringIn } from "@quorate/object";

/** A POST with a body, otherwise a GET. */
export async function askPlane(flags: ClusterFlags, path: string, body?: object): Promise<JsonObject> {
  const { findCluster, withClient } = await import("@quorate/client/find-cluster");
  return withClient(await findCluster(flags), async (client) => {
    const sent = body && { method: "POST", body: objectJson(body) };
    const { status, body: response } = await client.request({ path, ...sent });
    if (status === 200) return response;
    const why =
      status === 404
        ? "this is no control plane for tests: quorate test-env and startControlPlane start one"
        : stringIn(response, "message") || `code ${status}`;
    throw new CodedError("API_REFUSED", why);
  });
}
