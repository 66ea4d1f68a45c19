/** Fetches the APF state and configuration from the members of a kubeconfig. */
import type { FlowView } from "@quorate/apiserver";
import { type FoundCluster, withClient } from "@quorate/client/find-cluster";
import type { FlowConfiguration } from "@quorate/flow";
import { objectsIn } from "@quorate/object";
import { queryMembers } from "../query-members.ts";
import { type FlowObject, flowConfiguration } from "./flow-objects.ts";

const STATE = "/debug/api_priority_and_fairness/state";
const GROUP = "/apis/flowcontrol.apiserver.k8s.io/v1";

/** The APF state of one member's processes, or the error. */
export interface MemberFlows {
  readonly name: string;
  readonly views: readonly FlowView[];
  readonly problem?: string;
}

/** Every member's APF at this moment. */
export async function readMemberFlows(
  cluster: FoundCluster,
  signal: AbortSignal,
): Promise<readonly MemberFlows[]> {
  const responses = await queryMembers(cluster, STATE, signal);
  return responses.map(({ name, response = [], problem }) => ({
    name,
    views: response as unknown as readonly FlowView[],
    problem,
  }));
}

/** Schemas and levels as the cluster has them; `changed` take the place of those of their names. */
export async function readClusterFlows(
  cluster: FoundCluster,
  changed: readonly FlowObject[],
  signal: AbortSignal,
): Promise<FlowConfiguration> {
  return withClient(cluster, async (client) => {
    const kinds = { flowschemas: "FlowSchema", prioritylevelconfigurations: "PriorityLevelConfiguration" };
    const lists = await Promise.all(
      Object.entries(kinds).map(async ([resource, kind]) =>
        objectsIn(await client.get(`${GROUP}/${resource}`, signal), "items").map((item) => ({
          ...item,
          kind,
        })),
      ),
    );
    return flowConfiguration([...(lists.flat() as unknown as FlowObject[]), ...changed]);
  });
}
