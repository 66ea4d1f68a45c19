/**
 * The file of --authorization-policy-file: a policy a line, `abac.authorization.kubernetes.io/v1beta1`, or in
 * the older form without a kind. Empty lines and those that begin with `#` are ignored.
 *
 *   {"apiVersion": "abac.authorization.kubernetes.io/v1beta1", "kind": "Policy",
 *    "spec": {"user": "jane", "namespace": "dev", "resource": "pods", "apiGroup": "*", "readonly": true}}
 */
import { messageOf } from "@quorate/base";
import { type ConfigurationForm, readStrictly } from "@quorate/config";
import { isTrueIn, type JsonObject, objectIn, stringIn } from "@quorate/object";
import { AUTHENTICATED_GROUP } from "../../authentication/user-info.ts";

/** A subject and what it may do; "" matches nothing, `*` everything. */
export interface AbacPolicy {
  readonly user: string;
  readonly group: string;
  readonly readonly: boolean;
  readonly apiGroup: string;
  readonly resource: string;
  readonly namespace: string;
  readonly nonResourcePath: string;
}

const FORM: ConfigurationForm = {
  kind: "Policy",
  apiVersions: ["abac.authorization.kubernetes.io/v1beta1"],
  fields: {
    spec: {
      user: "text",
      group: "text",
      readonly: "boolean",
      apiGroup: "text",
      resource: "text",
      namespace: "text",
      nonResourcePath: "text",
    },
  },
};

/** Throws an Error that names the line and what is wrong in it. */
export function readAbacPolicies(text: string): AbacPolicy[] {
  return text.split(/\r?\n/).flatMap((line, index) => {
    const trimmed = line.replace(/^\ufeff/, "").trim();
    if (trimmed === "" || trimmed.startsWith("#")) return [];
    try {
      return [policyOf(JSON.parse(trimmed))];
    } catch (error) {
      throw new Error(`line ${index + 1}: ${trimmed}: ${messageOf(error)}`);
    }
  });
}

function policyOf(value: unknown): AbacPolicy {
  if (stringIn(value, "kind") === "" && stringIn(value, "apiVersion") === "") return formerPolicy(value);
  const spec = objectIn(readStrictly(value, FORM), "spec");
  const isForAll = stringIn(spec, "user") === "*" || stringIn(spec, "group") === "*";
  return {
    user: isForAll ? "" : stringIn(spec, "user"),
    group: isForAll ? AUTHENTICATED_GROUP : stringIn(spec, "group"),
    readonly: isTrueIn(spec, "readonly"),
    apiGroup: stringIn(spec, "apiGroup"),
    resource: stringIn(spec, "resource"),
    namespace: stringIn(spec, "namespace"),
    nonResourcePath: stringIn(spec, "nonResourcePath"),
  };
}

/** What the older form leaves out matches everything. */
function formerPolicy(value: unknown): AbacPolicy {
  if (typeof value !== "object" || value === null || Array.isArray(value)) throw new Error("it is no object");
  const given = value as JsonObject;
  const [user, group] = [stringIn(given, "user"), stringIn(given, "group")];
  const [namespace, resource] = [stringIn(given, "namespace"), stringIn(given, "resource")];
  const isForAll = user === "*" || group === "*" || (user === "" && group === "");
  return {
    user: isForAll ? "" : user,
    group: isForAll ? AUTHENTICATED_GROUP : group,
    readonly: isTrueIn(given, "readonly"),
    apiGroup: "*",
    resource: resource || "*",
    namespace: namespace || "*",
    nonResourcePath: namespace === "" && resource === "" ? "*" : "",
  };
}
