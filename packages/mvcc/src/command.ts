/**
 * What the log carries: a plain-data union that every member applies in the same order with the same outcome.
 * Time never decides: an expired lease is a `lease-revoke` that the leader proposed.
 */
import type { AuthRequest, Caller } from "./auth-request.ts";
import type {
  DeleteRangeRequest,
  DeleteRangeResponse,
  LeaseId,
  PutRequest,
  PutResponse,
  ResponseHeader,
  Revision,
  TxnRequest,
  TxnResponse,
} from "./kv.ts";

/** A command without a caller; `as-user` does not nest. */
export type PlainCommand = Exclude<Command, { readonly op: "as-user" }>;

/** The command in a log entry. */
export type Command =
  | { readonly op: "noop" }
  | { readonly op: "put"; readonly request: PutRequest }
  | { readonly op: "delete-range"; readonly request: DeleteRangeRequest }
  | { readonly op: "txn"; readonly request: TxnRequest }
  | { readonly op: "compact"; readonly revision: Revision }
  | { readonly op: "lease-grant"; readonly id: LeaseId; readonly ttlSeconds: number }
  | { readonly op: "lease-revoke"; readonly id: LeaseId }
  /** The leader records the remaining TTL of long leases, so that a later leader does not restart them. */
  | {
      readonly op: "lease-checkpoint";
      readonly leases: readonly { readonly id: LeaseId; readonly remainingSeconds: number }[];
    }
  | { readonly op: "auth"; readonly request: AuthRequest }
  /** A client's command with its caller, who is authorized when it is applied. */
  | { readonly op: "as-user"; readonly caller: Caller; readonly command: PlainCommand }
  /** Replicated settings outside the key space: the secret of auth tokens, the downgrade target. */
  | { readonly op: "meta-put"; readonly key: string; readonly value: Uint8Array }
  | { readonly op: "meta-delete"; readonly key: string }
  /** Raises or clears an alarm for the whole cluster. */
  | {
      readonly op: "alarm";
      readonly alarm: "no-space" | "corrupt";
      readonly member: bigint;
      readonly raised: boolean;
    };

type HeaderOnly =
  | "noop"
  | "compact"
  | "lease-revoke"
  | "lease-checkpoint"
  | "auth"
  | "meta-put"
  | "meta-delete"
  | "alarm";

/** The response to a command; for `as-user`, that of the inner command. */
export type CommandResponse =
  | { [Op in HeaderOnly]: { readonly op: Op; readonly header: ResponseHeader } }[HeaderOnly]
  | { readonly op: "put"; readonly response: PutResponse }
  | { readonly op: "delete-range"; readonly response: DeleteRangeResponse }
  | { readonly op: "txn"; readonly response: TxnResponse }
  | {
      readonly op: "lease-grant";
      readonly header: ResponseHeader;
      readonly id: LeaseId;
      readonly ttlSeconds: number;
    };

/** The commands that are rejected under the CORRUPT alarm. */
export const REJECTED_WHEN_CORRUPT = new Set([
  "put",
  "delete-range",
  "txn",
  "compact",
  "lease-grant",
  "lease-revoke",
]);
