/**
 * The API Priority and Fairness (APF) configuration: FlowSchemas group requests into flows and assign them to
 * priority levels, which define seats and queuing. Plain data, with the semantics and defaults of
 * flowcontrol.apiserver.k8s.io/v1.
 */

/** A subject of a rule; `*` matches every name. */
export type FlowSubject =
  | { readonly kind: "User" | "Group"; readonly name: string }
  | { readonly kind: "ServiceAccount"; readonly namespace: string; readonly name: string };

/** Matches resource requests; a list of `*` alone matches everything. */
export interface ResourceRule {
  readonly verbs: readonly string[];
  readonly apiGroups: readonly string[];
  /** `pods`, or `pods/log` with a subresource. */
  readonly resources: readonly string[];
  /** Also requests without a namespace. */
  readonly clusterScope: boolean;
  readonly namespaces: readonly string[];
}

/** Matches non-resource URLs; a trailing `*` matches everything below the path. */
export interface PathRule {
  readonly verbs: readonly string[];
  readonly paths: readonly string[];
}

/** Matches a request if one of the subjects and one of the resource or non-resource rules match. */
export interface FlowRule {
  readonly subjects: readonly FlowSubject[];
  readonly resourceRules: readonly ResourceRule[];
  readonly pathRules: readonly PathRule[];
}

/** The distinguisher method; "" if all requests of the FlowSchema are one flow. */
export type Distinguisher = "" | "ByUser" | "ByNamespace";

/** A FlowSchema. */
export interface FlowSchema {
  readonly name: string;
  readonly uid: string;
  /** The lowest wins; ties go to the first by name. */
  readonly precedence: number;
  /** Name of its priority level. */
  readonly level: string;
  readonly distinguisher: Distinguisher;
  readonly rules: readonly FlowRule[];
}

/** The queuing configuration; shuffle sharding deals each flow a hand of the queues. */
export interface Queuing {
  readonly queues: number;
  readonly handSize: number;
  readonly queueLengthMax: number;
}

/** A PriorityLevelConfiguration. */
export interface PriorityLevel {
  readonly name: string;
  readonly uid: string;
  /** Its requests never wait. */
  readonly isExempt: boolean;
  /** nominalConcurrencyShares: its share of the server's seats, relative to the other levels. */
  readonly shares: number;
  /** The percentage of its seats that other levels may borrow while it does not use them. */
  readonly lendablePercent: number;
  /** The borrowing limit, in percent of its own seats; undefined: unlimited. */
  readonly borrowingPercentMax: number | undefined;
  /** Absent: a request that can't execute at once is rejected. */
  readonly queuing: Queuing | undefined;
}

/** All FlowSchemas and priority levels. */
export interface FlowConfiguration {
  readonly schemas: readonly FlowSchema[];
  readonly levels: readonly PriorityLevel[];
}

/** The name of the mandatory priority level and FlowSchema whose requests never wait. */
export const EXEMPT = "exempt";
/** The name of the mandatory priority level and FlowSchema for requests that nothing else matches. */
export const CATCH_ALL = "catch-all";

const EVERY = ["*"];

function forEverything(...groups: string[]): FlowRule {
  return {
    subjects: groups.map((name) => ({ kind: "Group", name })),
    resourceRules: [
      { verbs: EVERY, apiGroups: EVERY, resources: EVERY, clusterScope: true, namespaces: EVERY },
    ],
    pathRules: [{ verbs: EVERY, paths: EVERY }],
  };
}

/** The default if the object is missing, so that every request can be classified. */
export const EXEMPT_LEVEL: PriorityLevel = {
  name: EXEMPT,
  uid: "",
  isExempt: true,
  shares: 0,
  lendablePercent: 0,
  borrowingPercentMax: undefined,
  queuing: undefined,
};

/** The default if the object is missing. */
export const CATCH_ALL_LEVEL: PriorityLevel = {
  name: CATCH_ALL,
  uid: "",
  isExempt: false,
  shares: 5,
  lendablePercent: 0,
  borrowingPercentMax: undefined,
  queuing: undefined,
};

/** The default if the object is missing. */
export const EXEMPT_SCHEMA: FlowSchema = {
  name: EXEMPT,
  uid: "",
  precedence: 1,
  level: EXEMPT,
  distinguisher: "",
  rules: [forEverything("system:masters")],
};

/** The default if the object is missing. */
export const CATCH_ALL_SCHEMA: FlowSchema = {
  name: CATCH_ALL,
  uid: "",
  precedence: 10_000,
  level: CATCH_ALL,
  distinguisher: "ByUser",
  rules: [forEverything("system:unauthenticated", "system:authenticated")],
};
