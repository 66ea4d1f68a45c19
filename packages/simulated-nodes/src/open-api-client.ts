/** The API clients of simulated nodes. They fail over, so that a node outlives any one member. */
import { ApiClient, type ApiClientOptions, type ApiEndpoint } from "@quorate/client";
import type { KubernetesObject } from "@quorate/object";
import PQueue from "p-queue";

/**
 * Bound: a node's requests in flight. Each has a connection of its own, where a kubelet has one for all: a
 * rollout over many nodes would cost the API server thousands of TLS handshakes.
 */
const NODE_CALLS_MAX = 4;
/** Bound: the same for a controller, whose batches would each begin with a hundred handshakes. */
const CONTROLLER_CALLS_MAX = 16;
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
class QueuedClient extends ApiClient {
  readonly #calls: PQueue;

  constructor(endpoint: ApiEndpoint, component: string, concurrency: number) {
    super(endpoint, optionsOf(component));
    this.#calls = new PQueue({ concurrency });
  }

  override call(...args: Parameters<ApiClient["call"]>): Promise<KubernetesObject> {
    return this.#calls.add(() => super.call(...args));
  }
}

/** For everything that a node does about its pods. */
export function openNodeClient(endpoint: ApiEndpoint): ApiClient {
  return new QueuedClient(endpoint, "kubelet", NODE_CALLS_MAX);
}

/** As `openApiClient`, for a controller that writes many objects at once. */
export function openControllerClient(endpoint: ApiEndpoint, component: string): ApiClient {
  return new QueuedClient(endpoint, component, CONTROLLER_CALLS_MAX);
}

/** With a connection of its own, so that a heartbeat waits neither for pods nor for a handshake. */
export function openHeartbeatClient(endpoint: ApiEndpoint): ApiClient {
  return new ApiClient(endpoint, { ...optionsOf("kubelet"), timeoutMs: HEARTBEAT_TIMEOUT_MS });
}
