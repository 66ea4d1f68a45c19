/** Calls a control endpoint of the control plane that `quorate test-env` has started. */
import { CodedError } from "@quorate/base";
import { type JsonObject, objectJson, stringIn } from "@quorate/object";

/** A POST with a body, otherwise a GET. */
export async function askPlane(kubeconfig: string, path: string, body?: object): Promise<JsonObject> {
  const [{ ApiClient }, { readKubeconfig }] = await Promise.all([
    import("@quorate/client/api-client"),
    import("@quorate/client/kubeconfig"),
  ]);
  const client = new ApiClient(await readKubeconfig("--kubeconfig", kubeconfig));
  try {
    const sent = body && { method: "POST", body: objectJson(body) };
    const { status, body: response } = await client.request({ path, ...sent });
    if (status === 200) return response;
    const why =
      status === 404
        ? "this is no control plane for tests: quorate test-env and startControlPlane start one"
        : stringIn(response, "message") || `code ${status}`;
    throw new CodedError("API_REFUSED", why);
  } finally {
    client.close();
  }
}
