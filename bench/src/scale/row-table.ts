/** The operations whose CPU is compared, in the order in which they run. */

/** One operation. */
export interface Row {
  readonly name: string;
  readonly title: string;
  /** The ratio that is aimed at: CPU of kube-apiserver and etcd over Quorate's. */
  readonly target?: number;
  /** Operations of one measurement. */
  count(size: { readonly nodes: number; readonly pods: number; readonly operations: number }): number;
  /** A list: it is measured in rounds, and pods change before each. */
  readonly isList?: true;
  /** An earlier row that has to run first, measured or not. */
  readonly needs?: string;
}

const PODS_PER_APP = 50;
/** Bound: a list with a selector may scan all pods. */
const LISTS_MAX = 500;

const eachPod: Row["count"] = ({ pods }) => pods;
const share =
  (divisor: number): Row["count"] =>
  ({ operations }) =>
    Math.ceil(operations / divisor);
/** No list is repeated within a round, so none can be served from a cache of responses. */
const eachNode: Row["count"] = ({ nodes }) => Math.min(LISTS_MAX, nodes);
const eachApp: Row["count"] = ({ pods }) => Math.min(LISTS_MAX, Math.ceil(pods / PODS_PER_APP));

/** The ways to list all pods. */
export const FULL_LIST_ROWS: readonly Row[] = [
  { name: "list", title: "full list, protobuf", target: 8 },
  { name: "list-gzip", title: "full list, gzip", target: 5 },
  { name: "watch-list", title: "full list, watch list", target: 8 },
  { name: "informer", title: "informer's start", target: 8 },
  { name: "informer-gzip", title: "informer's start, gzip", target: 5 },
  { name: "metadata", title: "full list, metadata only", target: 5 },
  { name: "table", title: "full list, Table", target: 5 },
  { name: "list-json", title: "full list, JSON" },
].map((row) => ({ ...row, count: () => 1, isList: true }));

/** The rows that bring the pods into being. */
export const POD_START_ROWS: readonly Row[] = [
  { name: "create", title: "pod create", target: 5, count: eachPod },
  { name: "bind", title: "bind", target: 5, count: eachPod },
  { name: "status", title: "status patch", target: 5, count: eachPod },
];

/** All rows. */
export const ROWS: readonly Row[] = [
  ...POD_START_ROWS,
  { name: "lease", title: "lease renewal", target: 6, count: share(1) },
  { name: "node-status", title: "node status patch", count: share(3) },
  { name: "event", title: "event create", count: share(3) },
  { name: "service", title: "Service change, to all nodes", count: share(40) },
  { name: "get", title: "pod get", target: 10, count: share(1) },
  { name: "token", title: "token request", count: eachPod },
  { name: "token-get", title: "first get with a token", count: eachPod, needs: "token" },
  { name: "list-node", title: "list of one node's pods", target: 10, count: eachNode, isList: true },
  { name: "list-label", title: "list by label", target: 10, count: eachApp, isList: true },
  ...FULL_LIST_ROWS,
  { name: "delete", title: "pod delete", target: 5, count: eachPod },
];
