/**
 * The Admission port: what may still change or refuse a write after it has been authorized and decoded.
 * Mutating plugins run first, in the reference's fixed order; validating ones see what is about to be stored.
 * A deletion has no object to change: both see the one that is to go, once it is known.
 *
 * Which plugins look at a kind of request is worked out once for each (operation, resource, subresource), so
 * that a request meets only plugins which concern it. Plugins whose rules are objects of the API have a
 * `generation`, and are asked again when it goes up.
 */

import type { UserInfo } from "@quorate/auth";
import type { Meter } from "@quorate/metrics";
import type { GroupVersionKind, JsonObject, KubernetesObject } from "@quorate/object";
import type { ResourceTable } from "@quorate/schema";

/** What a write does, as admission names it. */
export type Operation = "CREATE" | "UPDATE" | "DELETE" | "CONNECT";

/** What a plugin looks at to tell whether it is concerned: constant for a route. */
export interface AdmissionTarget {
  readonly operation: Operation;
  readonly resource: ResourceTable;
  /** "" for the object itself. */
  readonly subresource: string;
}

/** One write, before it is stored. */
export interface AdmissionRequest extends AdmissionTarget {
  /** Kind of the body in the version of the request. */
  readonly kind: GroupVersionKind;
  /** "" for cluster-scoped objects, namespaces among them. */
  readonly namespace: string;
  /** "" for a create with generateName until it is named, and for each object of a deleted collection. */
  readonly name: string;
  readonly user: UserInfo;
  /** As it was authorized, which tells a patch from an update; absent for the server's own writes. */
  readonly verb?: string;
  readonly dryRun: boolean;
  /** What the client said of the write: CreateOptions, UpdateOptions or DeleteOptions; absent for CONNECT. */
  readonly options?: JsonObject;
  /**
   * The object in its storage version (of a custom resource: in the version of the request); absent for
   * DELETE. Mutating plugins change it in place. `RequestObjects` gives it in any other version. For CONNECT
   * these are the options of the connection (PodExecOptions, ...), which have no metadata.
   */
  readonly object: KubernetesObject | undefined;
  /** Absent for CREATE and CONNECT. Shared: must not be changed. */
  readonly oldObject: KubernetesObject | undefined;
  /** Milliseconds until the client is told that it took too long; absent: no limit. */
  timeLeftMs?(): number;
  /** Adds a text to the Warning headers of the answer. */
  warn(text: string): void;
  /**
   * Adds an annotation to what is recorded of the request; absent where nothing is recorded. `level`: the
   * least at which it is kept, where that is more than metadata.
   */
  annotate?(key: string, value: string, level?: "Request"): void;
  /** Tells webhooks which trace the request is part of; absent where it is not traced. */
  readonly traceparent?: string;
  /** Whether a test has ordered that the call of a webhook fails; absent outside of tests. */
  isWebhookDown?(name: string): boolean;
  /** Notes who has held it up until now, and for how long. */
  waitedFor?(kind: "plugin" | "webhook" | "policy", name: string, ms: number): void;
}

/**
 * The rounds of mutating plugins for one write. Where a plugin that others may have to answer to has changed
 * the object, all run once more, and see that in `round`.
 */
export interface MutationRounds {
  /** 0, then 1. */
  readonly round: number;
  /** Asks for a second round; in the second it asks for nothing. */
  repeat(): void;
  /** What a plugin keeps from the first round for the second; made when it is first asked for. */
  memoryOf<Memory>(plugin: AdmissionPlugin, make: () => Memory): Memory;
}

/** One rule; stateless but for what it caches and follows. */
export interface AdmissionPlugin {
  /** The name in --enable-admission-plugins. */
  readonly name: string;
  /**
   * Goes up whenever `concerns` may answer otherwise than before; absent: it never does. Asked for several
   * times a request.
   */
  readonly generation?: number;
  concerns(target: AdmissionTarget): boolean;
  /** Throws a StatusError to refuse. */
  mutate?(request: AdmissionRequest, rounds: MutationRounds): void | Promise<void>;
  /** Throws a StatusError to refuse; must not change anything. */
  validate?(request: AdmissionRequest): void | Promise<void>;
  /** Called once, before any request, with the place for the plugin's own metrics. */
  measure?(meter: Meter): void;
  /** Resolves once it knows the rules that are stored. */
  ready?(): Promise<void>;
  /** Lets go of what it follows and of its connections; no request comes after it. */
  stop?(): void;
}

/** Every plugin that is on, as one. */
export interface Admission {
  /** Runs the mutating plugins; undefined where all of them are done already. */
  mutate(request: AdmissionRequest): void | Promise<void>;
  validate(request: AdmissionRequest): void | Promise<void>;
  /** Whether any mutating plugin looks at such requests: callers skip the preparation where none does. */
  mutates(target: AdmissionTarget): boolean;
  /** Whether any validating plugin looks at such requests: callers skip the preparation where none does. */
  validates(target: AdmissionTarget): boolean;
  /** Counts from now on, in the reference's metrics. */
  measure?(meter: Meter): void;
  /** Resolves once every plugin knows the rules that are stored. */
  ready?(): Promise<void>;
  /** For who made it, once no request comes any more. */
  stop?(): void;
}
