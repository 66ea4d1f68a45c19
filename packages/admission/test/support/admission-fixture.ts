/**
 * Admission over real stores on an in-memory Kv: a schema's tables, objects to look up, and requests to
 * judge.
 */

import type { Authorizer, UserInfo } from "@quorate/auth";
import { type Clock, SystemClock, seededRandom } from "@quorate/base";
import { builtinSchema } from "@quorate/kinds";
import { LocalKv } from "@quorate/mvcc";
import type { KubernetesObject } from "@quorate/object";
import { type ConvertObjects, type ObjectStores, openObjectStores } from "@quorate/registry";
import { parseApiVersion, type SchemaRegistry } from "@quorate/schema";
import type { Admission, AdmissionRequest, Operation } from "../../src/admission.ts";
import type { AdmissionSettings } from "../../src/admission-settings.ts";
import { builtinAdmission } from "../../src/builtin-admission.ts";
import type { ManifestSources } from "../../src/manifests/static-manifests.ts";
import type { PodSecurityConfiguration } from "../../src/plugins/pod-security/pod-security-configuration.ts";

export const admin: UserInfo = { name: "admin", uid: "", groups: ["system:masters"], extra: {} };

/** Allows what `verbs` names, as `<verb> <resource> <name>`; `*` for everything. */
export function allowing(...verbs: string[]): Authorizer {
  return {
    authorize: (_user, { verb, resource, subresource, name }) => {
      const what = subresource === "" ? resource : `${resource}/${subresource}`;
      const isAllowed = verbs.includes("*") || verbs.includes(`${verb} ${what} ${name}`);
      return { decision: isAllowed ? "allow" : "noOpinion", reason: "" };
    },
    rulesOf: () => ({ resourceRules: [], nonResourceRules: [], incomplete: false }),
  };
}

export interface AdmissionFixture {
  readonly kv: LocalKv;
  readonly schema: SchemaRegistry;
  readonly stores: ObjectStores;
  readonly admission: Admission;
  /** Stores an object with its defaults, past admission. */
  add(object: KubernetesObject): Promise<KubernetesObject>;
  request(object: KubernetesObject, more?: Partial<AdmissionRequest>): AdmissionRequest;
  /** Mutates, then validates; gives the object as it would be stored. */
  admit(object: KubernetesObject, more?: Partial<AdmissionRequest>): Promise<KubernetesObject>;
  /** Mutates and validates a request as it is. */
  admitRequest(request: AdmissionRequest): Promise<void>;
  readonly warnings: string[];
  close(): Promise<void>;
}

export interface FixtureOptions extends AdmissionSettings {
  readonly authorizer?: Authorizer;
  /** Of the plugins. */
  readonly clock?: Clock;
  /** Changes the store before the caches watch it. */
  readonly prepareKv?: (kv: LocalKv) => void;
  readonly podSecurity?: PodSecurityConfiguration;
  readonly manifests?: ManifestSources;
  readonly convert?: ConvertObjects;
}

export async function openFixture(options: FixtureOptions = {}): Promise<AdmissionFixture> {
  const clock = new SystemClock();
  const random = seededRandom(1);
  const schema = builtinSchema();
  const kv = await LocalKv.open({ clock });
  options.prepareKv?.(kv);
  const stores = openObjectStores({ kv, schema, clock, random, convert: options.convert });
  await stores.ready();
  const { authorizer = allowing("*"), ...plugins } = options;
  const admission = builtinAdmission({ stores, authorizer, schema, clock, random, ...plugins });
  await admission.ready?.();
  const warnings: string[] = [];
  const resourceOf = ({ apiVersion, kind }: KubernetesObject) => {
    const { group, version } = parseApiVersion(apiVersion)!;
    return schema.findResourceOfKind(group, version, kind)!;
  };
  const fixture: AdmissionFixture = {
    kv,
    schema,
    stores,
    admission,
    warnings,
    add: async (object) => {
      const table = resourceOf(object);
      const { group, resource, namespaced } = table;
      const kind = schema.kindOf(table);
      const copy = kind.check(structuredClone(object)).object as unknown as KubernetesObject;
      kind.applyDefaults(copy as never, { now: "2026-01-01T00:00:00Z" });
      const namespace = namespaced ? (object.metadata.namespace ?? "default") : "";
      const context = { subresource: "", now: "2026-01-01T00:00:00Z", userName: "", userGroups: [] } as const;
      const stored = await stores
        .store(group, resource)
        .create(copy, { ...context, namespace, dryRun: false });
      return stored.decode();
    },
    request: (object, more = {}) => {
      const resource = resourceOf(object);
      const operation: Operation = more.operation ?? "CREATE";
      return {
        operation,
        resource,
        subresource: "",
        kind: resource,
        namespace: resource.namespaced ? "default" : "",
        name: object.metadata.name ?? "",
        user: admin,
        dryRun: false,
        object: operation === "DELETE" ? undefined : object,
        oldObject: undefined,
        warn: (text) => warnings.push(text),
        ...more,
      };
    },
    admit: async (object, more) => {
      const copy = structuredClone(object);
      await fixture.admitRequest(fixture.request(copy, more));
      return copy;
    },
    admitRequest: async (request) => {
      await admission.mutate(request);
      await admission.validate(request);
    },
    close: async () => {
      admission.stop?.();
      await stores.close();
      await kv.close();
    },
  };
  await fixture.add({ kind: "Namespace", apiVersion: "v1", metadata: { name: "default" } });
  return fixture;
}

export function account(name: string, more: Record<string, unknown> = {}): KubernetesObject {
  return { kind: "ServiceAccount", apiVersion: "v1", metadata: { name, namespace: "default" }, ...more };
}

export function pod(spec: Record<string, unknown> = {}): KubernetesObject {
  return {
    kind: "Pod",
    apiVersion: "v1",
    metadata: { name: "p", namespace: "default" },
    spec: { containers: [{ name: "main", image: "nginx" }], ...spec } as never,
  };
}
