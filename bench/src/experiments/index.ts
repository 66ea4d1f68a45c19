/** All experiments, in the order in which they are run and shown. */
import { access } from "./access.ts";
import { aggregation } from "./aggregation.ts";
import { clientGoExperiments } from "./client-go.ts";
import { coldStart } from "./cold-start.ts";
import { customResources } from "./custom-resources.ts";
import { etcdClient } from "./etcd-client.ts";
import type { Experiment } from "./experiment.ts";
import { expressions } from "./expressions.ts";
import { flood } from "./flood.ts";
import { growth } from "./growth.ts";
import { isolation } from "./isolation.ts";
import { libraries } from "./libraries.ts";
import { loadTime } from "./load-time.ts";
import { policies } from "./policies.ts";
import { shares } from "./shares.ts";
import { testPlanes } from "./test-planes.ts";
import { tunnels } from "./tunnels.ts";
import { webhooks } from "./webhooks.ts";
import { workers } from "./workers.ts";

export { type Experiment, type Finding, isMet, type Lab, SCALES, type Scale } from "./experiment.ts";

/** By name they stand beside the workloads in --only. */
export const experiments: readonly Experiment[] = [
  coldStart,
  loadTime,
  testPlanes,
  ...clientGoExperiments,
  etcdClient,
  isolation,
  flood,
  shares,
  growth,
  customResources,
  expressions,
  libraries,
  policies,
  aggregation,
  webhooks,
  access,
  workers,
  tunnels,
];
