/** A step is one request as plain data: what case files expand to, and what the player sends. */
import type { Changes } from "./changes.ts";

/** The options of any request. */
export interface RequestOptions {
  /** Without `?`, as in `fieldValidation=Strict`. */
  readonly query?: string;
  /** Impersonates this user. */
  readonly as?: string;
  readonly groups?: readonly string[];
  /** Sends an object as protobuf, and asks for protobuf. */
  readonly protobuf?: boolean;
  readonly contentType?: string;
  readonly accept?: string;
  readonly headers?: Readonly<Record<string, string>>;
  /** Repeats the request until it has this status code, or until these paths have these values. */
  readonly until?: number | Changes;
  /** Field names that are not compared, at any depth. */
  readonly without?: readonly string[];
  /** Compares only these paths of a successful response. */
  readonly only?: readonly string[];
  /** Compares these lists of a successful response by the names of their items, not by position. */
  readonly byName?: readonly string[];
  /** Compares only these maps of a successful response, by a hash of each value: for large documents. */
  readonly hashed?: readonly string[];
  /** Later requests can use values of the response as `{{id:path}}`. */
  readonly id?: string;
  /** Set-up: the response is not compared. */
  readonly quiet?: boolean;
}

/** `REMOVE` deletes an object whatever its finalizers; `PAUSE` only waits. */
export interface Step extends RequestOptions {
  readonly title: string;
  readonly method: string;
  readonly path: string;
  /** A string is sent as it is. */
  readonly body?: unknown;
  /** The path of the object that `changes` and `{{path}}` refer to. */
  readonly object?: string;
  /** The body is the stored object with these changes. */
  readonly changes?: Changes;
  /** How long kube-apiserver's informers get to see the write. */
  readonly pauseMs?: number;
}
