/** The API client of simulated nodes. It fails over, so that a node outlives any one member. */
import { ApiClient, type ApiEndpoint } from "@quorate/client";

const HEADERS = { accept: "application/json", "user-agent": "kubelet/quorate" };

/** A request is given up after three rounds over all servers. */
export function openApiClient(endpoint: ApiEndpoint): ApiClient {
  return new ApiClient(endpoint, { headers: HEADERS, timeoutMs: 30_000, backoffMs: [250, 250] });
}
