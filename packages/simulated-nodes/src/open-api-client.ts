/** The API clients of simulated nodes. They fail over, so that a node outlives any one member. */
import { ApiClient, type ApiClientOptions, type ApiEndpoint } from "@quorate/client";
import type { KubernetesObject } from "@quorate/object";
import PQueue from "p-queue";

/**
 * Bound: a node's requests in flight. Each has a connection of its own, where a kubelet has one for all: a
 * rollout over many nodes would cost the API server thousands of TLS handshakes.
 */
const NODE_CALLS_MAX = 4;
/** As the kubelet's: after a server has hung for this long, there is time to renew the Lease at the next. */
const HEARTBEAT_TIMEOUT_MS = 10_000;

/** A request is given up after three rounds over all servers. */
function optionsOf(component: string): ApiClientOptions {
  const headers = { accept: "application/json", "user-agent": `${component}/quorate` };
  return { headers, timeoutMs: 30_000, backoffMs: [250, 250] };
}

/** `component` begins the user agent, which makes it the field manager of the client's writes. */
export function openApiClient(endpoint: ApiEndpoint, component: string): ApiClient {
  return new ApiClient(endpoint, optionsOf(component));
}

/**
 * Calls wait for their turn; watches, which are opened, do not. With the transport's `connections` they would
 * wait too, and the wait would count towards a request's timeout.
 */
class NodeClient extends ApiClient {
  readonly #calls = new PQueue({ concurrency: NODE_CALLS_MAX });

  override call(...args: Parameters<ApiClient["call"]>): Promise<KubernetesObject> {
    return this.#calls.add(() => super.call(...args));
  }
}

/** For everything that a node does about its pods. */
export function openNodeClient(endpoint: ApiEndpoint): ApiClient {
  return new NodeClient(endpoint, optionsOf("kubelet"));
}

/** With a connection of its own, so that a heartbeat waits neither for pods nor for a handshake. */
export function openHeartbeatClient(endpoint: ApiEndpoint): ApiClient {
  return new ApiClient(endpoint, { ...optionsOf("kubelet"), timeoutMs: HEARTBEAT_TIMEOUT_MS });
}
