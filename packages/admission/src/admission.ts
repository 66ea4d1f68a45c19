/**
 * The Admission port: plugins that mutate or reject a write after it has been authorized and decoded.
 * Mutating plugins run first, in kube-apiserver's fixed order; validating ones see what is about to be
 * stored. A deletion has no object to change: both see the object to be deleted, once it is read.
 *
 * The plugins for each (operation, resource, subresource) are cached, so that a request runs only those that
 * handle it. Plugins whose rules are API objects have a `generation`; an increase invalidates that cache.
 */

import type { UserInfo } from "@quorate/auth";
import type { Meter } from "@quorate/metrics";
import type { GroupVersionKind, JsonObject, KubernetesObject } from "@quorate/object";
import type { ResourceTable } from "@quorate/schema";

/** What a write does, as admission names it. */
export type Operation = "CREATE" | "UPDATE" | "DELETE" | "CONNECT";

/** What decides whether a plugin handles a request; constant for a route. */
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
  /** As it was authorized, which distinguishes a patch from an update; absent for the server's own writes. */
  readonly verb?: string;
  readonly dryRun: boolean;
  /** The request's options: CreateOptions, UpdateOptions or DeleteOptions; absent for CONNECT. */
  readonly options?: JsonObject;
  /**
   * The object in its storage version (of a custom resource: in the version of the request); absent for
   * DELETE. Mutating plugins change it in place. `RequestObjects` gives it in any other version. For CONNECT
   * these are the options of the connection (PodExecOptions, ...), which have no metadata.
   */
  readonly object: KubernetesObject | undefined;
  /** Absent for CREATE and CONNECT. Shared: must not be changed. */
  readonly oldObject: KubernetesObject | undefined;
  /** The same object in every attempt of one client request; only its identity has a meaning. */
  readonly origin?: object;
  /** Milliseconds until the request times out; absent: no limit. */
  timeLeftMs?(): number;
  /** Adds a string to the Warning headers of the response. */
  warn(text: string): void;
  /**
   * Adds an audit annotation; absent if the request is not audited. `level`: the minimum audit level that
   * records it, if higher than Metadata.
   */
  annotate?(key: string, value: string, level?: "Request"): void;
  /** The W3C trace context for webhook calls; absent if the request is not traced. */
  readonly traceparent?: string;
  /** Whether fault injection makes this webhook's call fail; absent outside of tests. */
  isWebhookDown?(name: string): boolean;
  /** Records which webhook or policy the request has just waited for, and how long. */
  waitedFor?(kind: "plugin" | "webhook" | "policy", name: string, ms: number): void;
}

/**
 * Reinvocation of the mutating plugins for one write. If a plugin makes a change that others may need to
 * react to, all run once more, with `round` 1.
 */
export interface MutationRounds {
  /** 0, then 1. */
  readonly round: number;
  /** Requests a second round; no effect during the second. */
  repeat(): void;
  /** A plugin's state between the rounds; created on first use. */
  memoryOf<Memory>(plugin: AdmissionPlugin, make: () => Memory): Memory;
}

/** An admission plugin; stateless except for what it caches and watches. */
export interface AdmissionPlugin {
  /** The name in --enable-admission-plugins. */
  readonly name: string;
  /**
   * Increases whenever the result of `concerns` may change; absent: it never does. Read several times per
   * request.
   */
  readonly generation?: number;
  concerns(target: AdmissionTarget): boolean;
  /** Throws a StatusError to reject. */
  mutate?(request: AdmissionRequest, rounds: MutationRounds): void | Promise<void>;
  /** Its `mutate` only rejects: it is in that phase to see the object before other plugins change it. */
  readonly isReadOnly?: boolean;
  /** Throws a StatusError to reject; must not change anything. */
  validate?(request: AdmissionRequest): void | Promise<void>;
  /** Called after a phase that had to wait, as for a webhook. Throws a StatusError to reject. */
  recheck?(request: AdmissionRequest): void | Promise<void>;
  /** Called once, before any request, to register the plugin's own metrics. */
  measure?(meter: Meter): void;
  /** Resolves once its stored rules are loaded. */
  ready?(): Promise<void>;
  /** Stops its watches and closes its connections; no request follows. */
  stop?(): void;
}

/** The chain of all enabled plugins. */
export interface Admission {
  /** Runs the mutating plugins; undefined if all finished synchronously. */
  mutate(request: AdmissionRequest): void | Promise<void>;
  validate(request: AdmissionRequest): void | Promise<void>;
  /** Whether any mutating plugin handles such requests: callers skip the preparation where none does. */
  mutates(target: AdmissionTarget): boolean;
  /** Whether it is certain that `mutate` leaves the objects of such requests as they are. */
  isReadOnly?(target: AdmissionTarget): boolean;
  /** Whether any validating plugin handles such requests: callers skip the preparation where none does. */
  validates(target: AdmissionTarget): boolean;
  /** Starts recording kube-apiserver's admission metrics. */
  measure?(meter: Meter): void;
  /** Resolves once every plugin has loaded its stored rules. */
  ready?(): Promise<void>;
  /** Called by its creator after the last request. */
  stop?(): void;
}
