/** Classifies failed calls to an etcd: whether they may be retried on another endpoint. */
import { CodedError } from "@quorate/base";
import { codeOfRpcError, GRPC } from "../rpc/rpc-error.ts";

/**
 * - `responded`: the server has decided; a retry gives the same result.
 * - `refused`: nothing was done; another endpoint may succeed.
 * - `unknown`: it may or may not have been done; only idempotent calls are retried.
 */
export type Outcome = "responded" | "refused" | "unknown";

/** An error of the Kv port (or one of etcd's own codes, such as PERMISSION_DENIED) with its outcome. */
export class EtcdFailure extends CodedError {
  readonly outcome: Outcome;
  /** Whether the endpoint itself is unhealthy. */
  readonly isEndpointBad: boolean;

  constructor(code: string, message: string, outcome: Outcome, isEndpointBad: boolean, cause?: unknown) {
    super(code, message, cause === undefined ? {} : { cause });
    this.outcome = outcome;
    this.isEndpointBad = isEndpointBad;
  }
}

/** The errors of grpc-js and Go servers for an oversized message. */
const TOO_LARGE = /larger than max|message length .* exceeds/i;
/** The error of grpc-js for a call that was never sent, with the reason. */
const NEVER_SENT =
  /^(?:No connection established\. Last error: (?:Error: )?|(?=Name resolution failed))(.*?)\.?\s*$/s;

/** Classifies the gRPC error of a call to `endpoint`. */
export function failureOf(endpoint: string, code: number, text: string): EtcdFailure {
  const fail = (own: string, outcome: Outcome, isBad: boolean, message = `${text} (${endpoint})`) =>
    new EtcdFailure(own, message, outcome, isBad);
  if (!text.startsWith("etcdserver: ")) {
    return transportFailure(endpoint, code, text.replace(/ Resolution note: .*$/s, ""));
  }
  const own = codeOfRpcError(code, text);
  switch (own) {
    case "NO_LEADER":
    case "NOT_SUPPORTED_FOR_LEARNER":
      return fail(own === "NO_LEADER" ? own : "UNAVAILABLE", "refused", true);
    case "LEADER_CHANGED":
      return fail(own, "unknown", false);
    case "TIMEOUT":
      return fail(own, "unknown", true);
    case "STOPPED":
    case "UNAVAILABLE":
      // The remote member stopped, not ours.
      return fail(code === GRPC.UNAVAILABLE ? "UNAVAILABLE" : "UNKNOWN", "unknown", true);
    default:
      return fail(own, "responded", false, text);
  }
}

function transportFailure(endpoint: string, code: number, text: string): EtcdFailure {
  const fail = (own: string, message: string, outcome: Outcome, isBad: boolean) =>
    new EtcdFailure(own, `${message} (${endpoint})`, outcome, isBad);
  switch (code) {
    case GRPC.DEADLINE_EXCEEDED:
      return fail("TIMEOUT", "the store did not respond in time", "unknown", true);
    case GRPC.RESOURCE_EXHAUSTED:
      if (TOO_LARGE.test(text)) return fail("REQUEST_TOO_LARGE", text, "responded", false);
      return fail("TOO_MANY_REQUESTS", text, "responded", false);
    case GRPC.UNIMPLEMENTED:
      return fail("UNAVAILABLE", `it is not an etcd v3: ${text}`, "refused", true);
    case GRPC.PERMISSION_DENIED:
    case GRPC.UNAUTHENTICATED:
      return fail("PERMISSION_DENIED", text, "responded", false);
    default: {
      const [, why] = NEVER_SENT.exec(text) ?? [];
      if (why !== undefined) return fail("UNAVAILABLE", `can't connect: ${why}`, "refused", true);
      return fail("UNAVAILABLE", `the connection to the store broke: ${text}`, "unknown", true);
    }
  }
}
