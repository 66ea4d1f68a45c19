/** The resources of the matrix: between them they have both scopes and every subresource that is served. */
import type { Json } from "../support/api-client.ts";
import { deployment, pod } from "../support/objects.ts";

/** The namespace, and the name, that restricted users have rights on. */
export const OWN = "own";
export const OTHER = "other";

export interface Resource {
  readonly apiVersion: string;
  readonly kind: string;
  readonly plural: string;
  readonly namespaced: boolean;
  readonly subresources: readonly string[];
  /** A valid object without its metadata; absent where the matrix stores none. */
  readonly fields?: Json;
}

function resource(
  type: string,
  plural: string,
  scope: string,
  subresources: string,
  fields?: Json,
): Resource {
  const [apiVersion = "", kind = ""] = type.split(" ");
  const namespaced = scope === "Namespaced";
  return {
    apiVersion,
    kind,
    plural,
    namespaced,
    subresources: subresources.split(" ").filter(Boolean),
    fields,
  };
}

const POD_SUBRESOURCES =
  "status binding eviction log exec attach portforward proxy ephemeralcontainers resize";
const SERVICE = { spec: { clusterIP: "None", ports: [{ port: 80 }] } };

export const RESOURCES: readonly Resource[] = [
  resource("v1 Namespace", "namespaces", "Cluster", "status finalize", {}),
  resource("v1 Node", "nodes", "Cluster", "status proxy", {}),
  resource("v1 ServiceAccount", "serviceaccounts", "Namespaced", "token", {}),
  resource("v1 Secret", "secrets", "Namespaced", "", {}),
  resource("v1 Binding", "bindings", "Namespaced", ""),
  resource("v1 Pod", "pods", "Namespaced", POD_SUBRESOURCES, { spec: pod("p").spec }),
  resource("v1 Service", "services", "Namespaced", "status proxy", SERVICE),
  resource("apps/v1 Deployment", "deployments", "Namespaced", "status scale", { spec: deployment("d").spec }),
  resource("coordination.k8s.io/v1 Lease", "leases", "Namespaced", "", {}),
  resource(
    "certificates.k8s.io/v1 CertificateSigningRequest",
    "certificatesigningrequests",
    "Cluster",
    "status approval",
  ),
  resource("example.com/v1 Dial", "dials", "Namespaced", "status scale", { spec: { replicas: 1 } }),
  resource("example.com/v1 Zone", "zones", "Cluster", "status", {}),
];

export function rootOf({ apiVersion }: Resource): string {
  return apiVersion === "v1" ? "/api/v1" : `/apis/${apiVersion}`;
}

/** The ordinary path of a collection; `namespace` is "" for all namespaces. */
export function collectionOf(of: Resource, namespace: string): string {
  return `${rootOf(of)}${of.namespaced && namespace !== "" ? `/namespaces/${namespace}` : ""}/${of.plural}`;
}

/** The route table once more, as patterns over the decoded path. */
const ROUTES = RESOURCES.flatMap((one) => {
  const scope = one.namespaced ? "/namespaces/[^/]*" : "";
  const subresources = one.subresources.map((name) => (name === "proxy" ? "proxy(/.*)?" : name));
  const routes = [
    `(/watch)?(${scope})?/${one.plural}`,
    `(/watch)?${scope}/${one.plural}/[^/]+`,
    ...subresources.map((name) => `${scope}/${one.plural}/[^/]+/${name}`),
    ...(one.apiVersion.startsWith("example.com") ? [`/watch(${scope})?/${one.plural}/[^/]+`] : []),
  ];
  return routes.map((route) => new RegExp(`^${rootOf(one)}${route}/*$`));
});

/** Whether kube-apiserver has a route for the path of `url`. */
export function hasRoute(url: string): boolean {
  const path = decodeURIComponent(url.split("?")[0]!);
  return ROUTES.some((route) => route.test(path));
}
