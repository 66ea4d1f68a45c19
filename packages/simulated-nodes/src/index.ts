export { type NodeOptions, type RunningNode, startNode } from "./start-node.ts";
export { startWorkloads } from "./start-workloads.ts";
