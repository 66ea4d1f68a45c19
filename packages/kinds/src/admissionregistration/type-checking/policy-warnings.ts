/**
 * Type checking of a ValidatingAdmissionPolicy against the kinds that it matches. At run time objects are
 * untyped, so a misspelt field fails only on a request; these warnings report it earlier.
 */

import { PolicyExpressions, type Type } from "@quorate/cel";
import type { GroupVersionKind, KubernetesObject } from "@quorate/object";
import { parseApiVersion, type SchemaRegistry } from "@quorate/schema";
import type { Rule, ValidatingAdmissionPolicySpec } from "@quorate/schema/api/admissionregistration/v1";
import { expressionTypeOf } from "./expression-type.ts";

/** An entry of `status.typeChecking.expressionWarnings`. */
export interface ExpressionWarning {
  readonly fieldRef: string;
  readonly warning: string;
}

/** Bound: kinds that a rule's expressions are checked against. */
const KINDS_MAX = 10;
const COMPILED_PREFIX = "compilation failed: ";

/** Type errors for the kinds that a ValidatingAdmissionPolicy names; rules with `*` name none. */
export function policyWarnings(schema: SchemaRegistry, policy: KubernetesObject): ExpressionWarning[] {
  const spec: ValidatingAdmissionPolicySpec = policy.spec ?? {};
  const { validations = [] } = spec;
  const params = paramType(schema, spec);
  const checks = kindsOf(schema, spec).flatMap((kind) => {
    const object = expressionTypeOf(schema, kind);
    return object === undefined ? [] : [{ kind, expressions: expressionsFor(spec, object, params) }];
  });
  const warnings: ExpressionWarning[] = [];
  validations.forEach((validation, index) => {
    for (const key of ["expression", "messageExpression"] as const) {
      const text = validation[key];
      if (!text) continue;
      const found = checks.flatMap(({ kind, expressions }) => {
        const { problem = "", issues = [] } = { issues: [], ...expressions.compile(text) };
        if (issues.length === 0) return [];
        const name = `${kind.group}/${kind.version}, Kind=${kind.kind}`;
        return [`${name}: ${problem.slice(COMPILED_PREFIX.length)}\n`];
      });
      if (found.length === 0) continue;
      warnings.push({ fieldRef: `spec.validations[${index}].${key}`, warning: found.join("\n") });
    }
  });
  return warnings;
}

function expressionsFor(
  spec: ValidatingAdmissionPolicySpec,
  object: Type,
  params: Type | undefined,
): PolicyExpressions {
  return new PolicyExpressions({
    isStored: true,
    hasParams: spec.paramKind !== undefined,
    hasAuthorizer: true,
    variables: spec.variables ?? [],
    types: { object, params },
  });
}

function paramType(schema: SchemaRegistry, spec: ValidatingAdmissionPolicySpec): Type | undefined {
  const { apiVersion = "", kind = "" } = spec.paramKind ?? {};
  const gv = parseApiVersion(apiVersion);
  return gv && expressionTypeOf(schema, { ...gv, kind });
}

/** In the order of group, version and kind, each once. */
function kindsOf(schema: SchemaRegistry, spec: ValidatingAdmissionPolicySpec): GroupVersionKind[] {
  const found = new Map<string, GroupVersionKind>();
  for (const rule of spec.matchConstraints?.resourceRules ?? []) {
    let count = 0;
    for (const { group, version, kind } of resourcesOf(schema, rule)) {
      found.set(`${group}/${version}/${kind}`, { group, version, kind });
      if (++count === KINDS_MAX) return sorted(found);
    }
  }
  return sorted(found);
}

function* resourcesOf(schema: SchemaRegistry, rule: Rule): IterableIterator<GroupVersionKind> {
  const [groups, versions, resources] = [rule.apiGroups, rule.apiVersions, rule.resources].map((names = []) =>
    [...names].sort(),
  ) as [string[], string[], string[]];
  if ([...groups, ...versions].some((name) => name.includes("*"))) return;
  for (const group of groups) {
    for (const version of versions) {
      for (const name of resources) {
        const resource = /[*/]/.test(name) ? undefined : schema.findResource(group, version, name);
        if (resource !== undefined) yield resource;
      }
    }
  }
}

function sorted(kinds: ReadonlyMap<string, GroupVersionKind>): GroupVersionKind[] {
  return [...kinds.keys()].sort().map((key) => kinds.get(key)!);
}
