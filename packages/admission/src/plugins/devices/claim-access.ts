/**
 * Extra authorization of ResourceClaims (Dynamic Resource Allocation, DRA). Administrative access to devices,
 * which others may be using, needs a label on the namespace; allocating a claim and writing a driver's device
 * status need separate permissions. kube-apiserver checks these with its validation, so rejections are 422s
 * and no flag turns them off.
 */

import type { AccessAttributes, Authorizer } from "@quorate/auth";
import { boundNodeOf, forbiddenRequest, type UserInfo } from "@quorate/auth";
import type { FeatureGates } from "@quorate/base/feature-gates";
import {
  type FieldError,
  forbidden,
  hasField,
  invalidObject,
  type JsonObject,
  JsonSet,
  jsonEqual,
  type KubernetesObject,
  objectIn,
  objectsIn,
  stringIn,
} from "@quorate/object";
import type { ObjectLookup } from "@quorate/registry";
import type { AdmissionPlugin, AdmissionRequest, AdmissionTarget } from "../../admission.ts";

const GROUP = "resource.k8s.io";
const CLAIMS = "resourceclaims";
const TEMPLATES = "resourceclaimtemplates";
const ADMIN_LABEL = "resource.kubernetes.io/admin-access";

/** Evaluates new claims and templates, and the status of claims. */
export class ClaimAccess implements AdmissionPlugin {
  readonly name = "ClaimAccess";
  readonly #authorizer: Authorizer;
  readonly #objects: ObjectLookup;
  readonly #authorizesStatusParts: boolean;

  constructor(authorizer: Authorizer, objects: ObjectLookup, gates: FeatureGates) {
    this.#authorizesStatusParts = gates.isEnabled("DRAResourceClaimGranularStatusAuthorization");
    this.#authorizer = authorizer;
    this.#objects = objects;
  }

  concerns({ operation, resource: { group, resource }, subresource }: AdmissionTarget): boolean {
    if (group !== GROUP || (resource !== CLAIMS && resource !== TEMPLATES)) return false;
    return operation === "CREATE" || subresource === "status";
  }

  async validate(request: AdmissionRequest): Promise<void> {
    const { object, oldObject, resource, name } = request;
    const errors = await this.#adminErrors(request);
    if (oldObject !== undefined && this.#authorizesStatusParts) {
      const [status, former] = [object!.status ?? {}, oldObject.status ?? {}];
      errors.push(...(await this.#bindingErrors(request, status, former)));
      errors.push(...(await this.#driverErrors(request, status, former)));
    }
    if (errors.length > 0) throw invalidObject(resource, name, errors);
  }

  async #adminErrors(request: AdmissionRequest): Promise<FieldError[]> {
    const field = newAdminAccess(request);
    if (field === undefined) return [];
    const namespace = await this.#objects.findLatest("", "namespaces", "", request.namespace);
    if (namespace?.decode().metadata.labels?.[ADMIN_LABEL] === "true") return [];
    const label = `\`${ADMIN_LABEL}: true\` label on the containing namespace`;
    return [forbidden(field, `admin access to devices requires the ${label}`)];
  }

  async #bindingErrors(request: AdmissionRequest, status: JsonObject, former: JsonObject) {
    if (["allocation", "reservedFor"].every((part) => jsonEqual(status[part], former[part]))) return [];
    const { verb = "update" } = request;
    const rejection = await this.#rejection(request, [verb], {
      subresource: "binding",
      namespace: "",
      name: "",
    });
    if (rejection === undefined) return [];
    const right = `resource="${CLAIMS}/binding", verb="${verb}" permission: ${rejection}`;
    return [
      forbidden("status.allocation", `changing status.allocation or status.reservedFor requires ${right}`),
    ];
  }

  async #driverErrors(request: AdmissionRequest, status: JsonObject, former: JsonObject) {
    const errors: FieldError[] = [];
    // Device statuses are removed together with the allocation.
    if (!hasField(status, "allocation")) return errors;
    const { verb = "update", namespace, user } = request;
    const verbs = [`arbitrary-node:${verb}`];
    if (runsOnAllocatedNode(user, status)) verbs.unshift(`associated-node:${verb}`);
    for (const name of changedDrivers(status, former)) {
      const rejection = await this.#rejection(request, verbs, { subresource: "driver", namespace, name });
      if (rejection === undefined) continue;
      const right = `resource="${CLAIMS}/driver", verb="[${verbs.join(" ")}]" permission: ${rejection}`;
      errors.push(forbidden("status.devices", `changing status.devices requires ${right}`));
    }
    return errors;
  }

  /** Why the first verb is rejected; undefined where any is allowed. */
  async #rejection(
    { user, resource: { version } }: AdmissionRequest,
    verbs: readonly string[],
    what: Pick<AccessAttributes, "subresource" | "namespace" | "name">,
  ): Promise<string | undefined> {
    let rejection: string | undefined;
    for (const verb of verbs) {
      const wanted = { isResource: true, verb, path: "", group: GROUP, version, resource: CLAIMS, ...what };
      const { decision, reason } = await this.#authorizer.authorize(user, wanted);
      if (decision === "allow") return undefined;
      rejection ??= forbiddenRequest(user, wanted, reason).message;
    }
    return rejection;
  }
}

/** The first field by which a write gains administrative access. */
function newAdminAccess({ object, oldObject, resource }: AdmissionRequest): string | undefined {
  if (oldObject === undefined) {
    const spec = resource.resource === TEMPLATES ? objectIn(object!.spec, "spec") : object!.spec;
    const requests = objectsIn(objectIn(spec, "devices"), "requests");
    const at = requests.findIndex((one) => objectIn(one, "exactly").adminAccess === true);
    return at < 0 ? undefined : `spec.devices.requests[${at}].adminAccess`;
  }
  const grantedAt = ({ status }: KubernetesObject) =>
    objectsIn(objectIn(objectIn(status, "allocation"), "devices"), "results").findIndex(
      (one) => one.adminAccess,
    );
  const at = grantedAt(object!);
  return at < 0 || grantedAt(oldObject) >= 0
    ? undefined
    : `status.allocation.devices.results[${at}].adminAccess`;
}

function changedDrivers(status: JsonObject, former: JsonObject): string[] {
  const onlyIn = (one: JsonObject, other: JsonObject) => {
    const others = new JsonSet(objectsIn(other, "devices"));
    return objectsIn(one, "devices").filter((device) => !others.has(device));
  };
  const changed = [...onlyIn(status, former), ...onlyIn(former, status)];
  return [...new Set(changed.map((device) => stringIn(device, "driver")))].sort();
}

/** Whether a service account's token is bound to the one node that the allocation names. */
function runsOnAllocatedNode(user: UserInfo, status: JsonObject): boolean {
  const node = boundNodeOf(user);
  if (!user.name.startsWith("system:serviceaccount:") || node === undefined) return false;
  const nodeSelectorTerms = [{ matchFields: [{ key: "metadata.name", operator: "In", values: [node] }] }];
  return jsonEqual(objectIn(status, "allocation").nodeSelector, { nodeSelectorTerms });
}
