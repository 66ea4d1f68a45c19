/** The API client of simulated nodes. It fails over, so that a node outlives any one member. */
import { ApiClient, type ApiEndpoint } from "@quorate/client";

/**
 * A request is given up after three rounds over all servers. `component` begins the user agent, which makes
 * it the field manager of the client's writes.
 */
export function openApiClient(endpoint: ApiEndpoint, component = "kubelet"): ApiClient {
  const headers = { accept: "application/json", "user-agent": `${component}/quorate` };
  return new ApiClient(endpoint, { headers, timeoutMs: 30_000, backoffMs: [250, 250] });
}
