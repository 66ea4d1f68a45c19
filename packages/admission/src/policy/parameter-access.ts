/**
 * Writing a policy or a binding needs permission to read the parameter objects that it refers to; otherwise
 * it could leak their content. No flag turns this off.
 */

import type { Authorizer } from "@quorate/auth";
import { SUPERUSER_GROUP, type UserInfo } from "@quorate/auth";
import { lookupTable } from "@quorate/base";
import {
  type FieldError,
  forbidden,
  invalidObject,
  type JsonObject,
  jsonEqual,
  type KubernetesObject,
  objectIn,
  stringIn,
} from "@quorate/object";
import type { ObjectLookup } from "@quorate/registry";
import { parseApiVersion, type SchemaRegistry } from "@quorate/schema";
import type { AdmissionPlugin, AdmissionRequest, AdmissionTarget } from "../admission.ts";

const GROUP = "admissionregistration.k8s.io";
const POLICIES: ReadonlySet<string> = new Set(["validatingadmissionpolicies", "mutatingadmissionpolicies"]);
/** Each with the resource of its policies. */
const BINDINGS: Readonly<Record<string, string>> = lookupTable({
  validatingadmissionpolicybindings: "validatingadmissionpolicies",
  mutatingadmissionpolicybindings: "mutatingadmissionpolicies",
});
const ANYTHING = { group: "*", version: "*", resource: "*" };

/** Throws a 422 that names the field. */
export class ParameterAccess implements AdmissionPlugin {
  readonly name = "ParameterAccess";
  readonly #authorizer: Authorizer;
  readonly #schema: SchemaRegistry;
  readonly #objects: ObjectLookup;

  constructor(authorizer: Authorizer, schema: SchemaRegistry, objects: ObjectLookup) {
    this.#authorizer = authorizer;
    this.#schema = schema;
    this.#objects = objects;
  }

  concerns({ operation, resource, subresource }: AdmissionTarget): boolean {
    if (resource.group !== GROUP || subresource !== "") return false;
    if (operation !== "CREATE" && operation !== "UPDATE") return false;
    return POLICIES.has(resource.resource) || resource.resource in BINDINGS;
  }

  async validate(request: AdmissionRequest): Promise<void> {
    const { object, oldObject, resource, user } = request;
    if (object === undefined || user.groups.includes(SUPERUSER_GROUP)) return;
    const error = POLICIES.has(resource.resource)
      ? await this.#policyError(user, object, oldObject)
      : await this.#bindingError(user, object, oldObject, BINDINGS[resource.resource]!);
    if (error !== undefined) throw invalidObject(resource, object.metadata.name ?? "", [error]);
  }

  async #policyError(
    user: UserInfo,
    { spec }: KubernetesObject,
    before: KubernetesObject | undefined,
  ): Promise<FieldError | undefined> {
    if (!spec?.paramKind || jsonEqual(spec.paramKind, before?.spec?.paramKind)) return undefined;
    const kind = objectIn(spec, "paramKind");
    const wanted = { verb: "get", ...this.#resourceOf(kind), namespace: "*", name: "*" };
    if (await this.#may(user, wanted)) return undefined;
    const which = `(kind=${stringIn(kind, "kind")}, apiVersion=${stringIn(kind, "apiVersion")})`;
    const what = `must have "get" permission on all objects of the referenced paramKind ${which}`;
    return forbidden("spec.paramKind", `user ${textOf(user)} ${what}`);
  }

  async #bindingError(
    user: UserInfo,
    { spec }: KubernetesObject,
    before: KubernetesObject | undefined,
    policies: string,
  ): Promise<FieldError | undefined> {
    if (!spec?.paramRef) return undefined;
    const isSame = (key: string) => jsonEqual(spec[key], before?.spec?.[key]);
    if (isSame("paramRef") && isSame("policyName")) return undefined;
    const ref = objectIn(spec, "paramRef");
    const policyName = stringIn(spec, "policyName");
    const policy = (await this.#objects.findLatest(GROUP, policies, "", policyName))?.decode();
    const kind = policy?.spec?.paramKind ? objectIn(policy.spec, "paramKind") : undefined;
    const name = stringIn(ref, "name");
    const verb = name === "" ? "list" : "get";
    const resource = kind === undefined ? ANYTHING : this.#resourceOf(kind);
    if (await this.#may(user, { verb, ...resource, namespace: stringIn(ref, "namespace"), name })) {
      return undefined;
    }
    const who = `user ${textOf(user)} does not have "${verb}" permission`;
    if (policy !== undefined) {
      return forbidden("spec.paramRef", `${who} on the object referenced by paramRef`);
    }
    const unknown = `unable to get policy ${policyName} to determine minimum required permissions`;
    return forbidden("spec.paramRef", `${unknown} and ${who} for all groups, versions and resources`);
  }

  /** What can't be resolved counts as a wildcard. */
  #resourceOf(kind: JsonObject): typeof ANYTHING {
    const gv = parseApiVersion(stringIn(kind, "apiVersion"));
    if (gv === undefined) return ANYTHING;
    const resource = this.#schema.findResourceOfKind(gv.group, gv.version, stringIn(kind, "kind"));
    return { ...gv, resource: resource?.resource ?? "*" };
  }

  async #may(
    user: UserInfo,
    wanted: typeof ANYTHING & { readonly verb: string; readonly namespace: string; readonly name: string },
  ): Promise<boolean> {
    const attributes = { isResource: true, subresource: "", path: "", ...wanted };
    return (await this.#authorizer.authorize(user, attributes)).decision === "allow";
  }
}

/** Compat: as Go prints it. */
function textOf({ name, uid, groups, extra }: UserInfo): string {
  const entries = Object.entries(extra).map(([key, values]) => `${key}:[${values.join(" ")}]`);
  return `&{${name} ${uid} [${groups.join(" ")}] map[${entries.sort().join(" ")}]}`;
}
