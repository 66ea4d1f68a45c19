/**
 * A status write that kube-apiserver makes as its own client while it serves a request: admission and managed
 * fields name the server, and warnings don't reach the request's client.
 */
import type { AdmissionRequest } from "@quorate/admission";
import type { UserInfo } from "@quorate/auth";
import { formatTime, type KubernetesObject, type ObjectMeta } from "@quorate/object";
import type { ResourceStore, WriteContext } from "@quorate/registry";
import { fieldTracking } from "@quorate/schema";
import type { Api } from "../api.ts";

const SERVER: UserInfo = {
  name: "system:apiserver",
  uid: "",
  groups: ["system:authenticated", "system:masters"],
  extra: {},
};

/** `change` changes a copy of the current object in place, once for each attempt. */
export async function updateStatusAsServer(
  { admission, clock, schema }: Api,
  store: ResourceStore,
  { namespace = "", name = "" }: ObjectMeta,
  change: (object: KubernetesObject, now: string) => void,
): Promise<void> {
  const { resource } = store;
  const now = formatTime(clock.wallMs());
  const write = { namespace, subresource: "status", dryRun: false } as const;
  const requestOf = (
    object: KubernetesObject,
    oldObject: KubernetesObject | undefined,
  ): AdmissionRequest => ({
    ...write,
    operation: "UPDATE",
    resource,
    kind: resource,
    name,
    user: SERVER,
    options: { kind: "UpdateOptions", apiVersion: "meta.k8s.io/v1" },
    object,
    oldObject,
    warn: () => {},
  });
  const context: WriteContext = {
    ...write,
    now,
    userName: SERVER.name,
    userGroups: SERVER.groups,
    admit: async (next, current) => admission.validate(requestOf(next, current)),
  };
  const changed = async (current: KubernetesObject | undefined): Promise<KubernetesObject> => {
    const next = structuredClone(current!);
    change(next, now);
    fieldTracking(schema, resource, "status").update(current, next, { manager: "kube-apiserver", now });
    await admission.mutate(requestOf(next, current));
    return next;
  };
  await store.update(namespace, name, changed, context, { sharesCurrent: true });
}
