/** Writes a test control plane's initial state: CRDs, RBAC, objects, and last the webhooks. */

import { messageOf } from "@quorate/base";
import { fieldOf, objectIn } from "@quorate/object";
import { suggestionFor } from "@quorate/server/suggestion";
import type { Warn } from "./check-fields.ts";
import { warnerOf } from "./check-names.ts";
import { describeObject, isCrd, readCrds, readManifests } from "./manifests.ts";
import type { ControlPlane, ControlPlaneOptions } from "./plane.ts";
import { ApiError, type PlainObject } from "./plane-client.ts";
import { grantsOf } from "./test-users.ts";
import { untilEstablished } from "./until-established.ts";

/** Resolves once the controllers are idle. An ApiError names the object that was rejected. */
export async function fillPlane(
  plane: ControlPlane,
  options: ControlPlaneOptions,
  release: string,
): Promise<void> {
  const warn = warnerOf(options);
  const create = (object: PlainObject) => createFixture(plane, object, warn);
  const given = [
    ...(await readCrds(options.crds, warn, release)),
    ...(await readManifests(options.objects, warn, release)),
  ];
  // A chart may be listed both for its CRDs and for its objects.
  const crds = new Map(given.filter(isCrd).map((one) => [one.metadata.name ?? "", one]));
  for (const crd of crds.values()) await create(crd);
  for (const [name, { apiVersion, kind }] of crds) {
    await untilEstablished(plane.client, { apiVersion, kind, name });
  }
  const objects = given.filter((one) => !isCrd(one));
  const isNamespace = ({ apiVersion, kind }: PlainObject) => apiVersion === "v1" && kind === "Namespace";
  for (const namespace of objects.filter(isNamespace)) await create(namespace);
  for (const [user, rights] of Object.entries(options.users ?? {})) {
    if (rights.namespace !== undefined) await ensureNamespace(plane, rights.namespace);
    for (const grant of grantsOf(user, rights)) await create(grant);
  }
  // Pods need the service account of their namespace.
  await plane.settled();
  for (const object of objects) if (!isNamespace(object)) await create(object);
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
  if (!(await plane.client.find({ ...kind, name })))
    await plane.client.create({ ...kind, metadata: { name } });
}

/**
 * Like `kubectl apply`, updates an object that exists. Warns of what the API server drops: unknown fields,
 * and the status of a custom resource.
 */
async function createFixture({ client }: ControlPlane, object: PlainObject, warn: Warn): Promise<void> {
  // As kubectl apply does, for files that were saved from a cluster.
  const sent = { ...object, metadata: { ...object.metadata, resourceVersion: undefined } };
  const where = describeObject(object);
  try {
    const stored = await client
      .create(sent, { fieldValidation: "Strict" })
      .catch((error: unknown) => {
        const [, fields] = messageOf(error).split("strict decoding error: ");
        if (fields === undefined) throw error;
        warn(`${where}: ignored: ${fields}`);
        return client.create(sent, { fieldValidation: "Ignore" });
      })
      .catch((error: unknown) => {
        if (!(error instanceof ApiError && error.reason === "AlreadyExists")) throw error;
        const unset = { uid: undefined, creationTimestamp: undefined, managedFields: undefined };
        return client.patch(sent, { ...sent, metadata: { ...sent.metadata, ...unset } });
      });
    if (Object.keys(objectIn(object, "status")).length > 0 && fieldOf(stored, "status") === undefined) {
      warn(`${where}: status is ignored on create; set it with client.patch(object, { status }, "status")`);
    }
  } catch (error) {
    if (!(error instanceof ApiError)) throw error;
    throw new ApiError(error.code, error.reason, `${where}: ${error.message}`);
  }
}
