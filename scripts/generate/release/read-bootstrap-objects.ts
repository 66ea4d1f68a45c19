/** Reads what a release's kube-apiserver creates at its first start and keeps from then on. */
import { get } from "node:https";
import { tmpdir } from "node:os";
import { json } from "node:stream/consumers";
import type { KubernetesObject } from "../../../packages/object/src/index.ts";
import type { Server } from "../../../test/compat/src/profile.ts";
import { type Programs, startKubeApiserver } from "../../../test/compat/src/start-kube-apiserver.ts";

/** In the order in which they are created. */
const RESOURCES = [
  "apiregistration.k8s.io/v1/apiservices",
  "flowcontrol.apiserver.k8s.io/v1/prioritylevelconfigurations",
  "flowcontrol.apiserver.k8s.io/v1/flowschemas",
  "scheduling.k8s.io/v1/priorityclasses",
  "rbac.authorization.k8s.io/v1/clusterroles",
  "rbac.authorization.k8s.io/v1/clusterrolebindings",
  "rbac.authorization.k8s.io/v1/roles",
  "rbac.authorization.k8s.io/v1/rolebindings",
];

interface List {
  readonly kind: string;
  readonly apiVersion: string;
  readonly items: KubernetesObject[];
}

async function list({ port, credentials }: Server, resource: string): Promise<KubernetesObject[]> {
  const { kind, apiVersion, items } = (await new Promise<unknown>((resolve, reject) => {
    const options = { ...credentials, host: "127.0.0.1", port, path: `/apis/${resource}`, agent: false };
    get(options, (response) => resolve(json(response))).on("error", reject);
  })) as List;
  return items.map(({ metadata: { name, namespace, labels, annotations }, status: _status, ...rest }) => ({
    ...{ kind: kind.replace(/List$/, ""), apiVersion, metadata: { name, namespace, labels, annotations } },
    ...rest,
  }));
}

/** Starts kube-apiserver on an empty etcd. The objects have no fields that the server sets. */
export async function readBootstrapObjects(programs: Programs): Promise<KubernetesObject[]> {
  const server = await startKubeApiserver({}, programs, tmpdir());
  try {
    const lists = await Promise.all(RESOURCES.map((resource) => list(server, resource)));
    return JSON.parse(JSON.stringify(lists.flat()));
  } finally {
    await server.stop();
  }
}
