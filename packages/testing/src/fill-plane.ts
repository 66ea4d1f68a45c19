/** Writes a test control plane's initial state: CRDs, RBAC, objects, and last the webhooks. */

import { suggestionFor } from "@quorate/server/suggestion";
import { warnerOf } from "./check-names.ts";
import { isCrd, readCrds, readManifests } from "./manifests.ts";
import type { ControlPlane, ControlPlaneOptions } from "./plane.ts";
import { ApiError, type PlainObject } from "./plane-client.ts";
import { grantsOf } from "./test-users.ts";
import { untilEstablished } from "./until-established.ts";

/** Resolves once the controllers are idle. An ApiError names the object that was rejected. */
export async function fillPlane(plane: ControlPlane, options: ControlPlaneOptions): Promise<void> {
  const given = [...(await readCrds(options.crds)), ...(await readManifests(options.objects))];
  // A chart may be listed both for its CRDs and for its objects.
  const crds = new Map(given.filter(isCrd).map((one) => [one.metadata.name ?? "", one]));
  for (const crd of crds.values()) await create(plane, crd);
  for (const [name, { apiVersion, kind }] of crds) {
    await untilEstablished(plane.client, { apiVersion, kind, name });
  }
  const objects = given.filter((one) => !isCrd(one));
  const isNamespace = ({ apiVersion, kind }: PlainObject) => apiVersion === "v1" && kind === "Namespace";
  for (const namespace of objects.filter(isNamespace)) await create(plane, namespace);
  for (const [user, rights] of Object.entries(options.users ?? {})) {
    if (rights.namespace !== undefined) await ensureNamespace(plane, rights.namespace);
    for (const grant of grantsOf(user, rights)) await create(plane, grant);
  }
  // Pods need the service account of their namespace.
  await plane.settled();
  for (const object of objects) if (!isNamespace(object)) await create(plane, object);
  await checkRoles(plane, options);
  if (options.webhooks) await plane.addWebhooks(options.webhooks);
  await plane.settled();
}

/** Only a warning, because the test may create the role later. */
async function checkRoles({ client }: ControlPlane, options: ControlPlaneOptions): Promise<void> {
  const kind = { apiVersion: "rbac.authorization.k8s.io/v1", kind: "ClusterRole" };
  for (const [user, { clusterRole: name }] of Object.entries(options.users ?? {})) {
    if (name === undefined || (await client.find({ ...kind, name }))) continue;
    const names = (await client.list(kind.apiVersion, kind.kind)).map(({ metadata }) => metadata.name);
    warnerOf(options)(`users.${user}: there is no ClusterRole "${name}"${suggestionFor(name, names)}`);
  }
}

async function ensureNamespace(plane: ControlPlane, name: string): Promise<void> {
  const kind = { apiVersion: "v1", kind: "Namespace" };
  if (!(await plane.client.find({ ...kind, name }))) await create(plane, { ...kind, metadata: { name } });
}

async function create({ client }: ControlPlane, object: PlainObject): Promise<void> {
  try {
    await client.create(object);
  } catch (error) {
    if (!(error instanceof ApiError)) throw error;
    throw new ApiError(error.code, error.reason, `${object.kind} ${object.metadata.name}: ${error.message}`);
  }
}
