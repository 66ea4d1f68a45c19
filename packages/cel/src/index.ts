/**
 * CEL as kube-apiserver 1.37 has it. An expression is compiled once against an environment, and run often on
 * plain JSON, which is read in place:
 *
 *     const shape = shapeOfSchema(schema)!;              // an OpenAPI v3 schema, as in a CRD
 *     const environment = new Environment({ variables: { self: shape, oldSelf: shape } });
 *     const { program, problem } = compile("self.replicas <= 5", environment);
 *     if (!program) return problem;                      // "compilation failed: ERROR: <input>:1:5: ..."
 *     program.resultType === BOOL;                       // the result type
 *     program.uses("oldSelf");                           // a transition rule
 *     program.estimate().max;                            // the worst-case cost, by the schema's limits
 *     const { value, error, cost } = program.run({ self: object.spec, oldSelf: old.spec }, costLimit);
 *
 * - Variables: `{ name: Type }` without a schema (`DYN` for anything), `{ name: Shape }` with one. A variable
 *   that may be missing is `optionalShape(shape)` and `undefined` (`optionalOldSelf`).
 * - Neither `compile` nor `run` throws; both end in bounded time, whatever the expression is.
 * - Stored expressions get `isStored: true`: they may use the newest libraries.
 * - Policies, match conditions and the like are `PolicyExpressions`: their values and types, shared
 *   variables, one budget.
 * - A schema's `pattern` has the same RE2 syntax as `matches`: `compileRegex(pattern)` returns a regex that
 *   matches in linear time, or an error.
 */
export { type Compiled, compile } from "./compile.ts";
export { compileDeviceExpression, type DeviceFeatures } from "./device-expression.ts";
export { Environment } from "./environment.ts";
export type { Authorize, AuthorizerCheck, AuthorizerDecision } from "./library/authorization.ts";
export { compareSemver, isSemver } from "./library/versions.ts";
export { ACCESS_REVIEW } from "./policy/access-review-shape.ts";
export { toApplyConfiguration, toJsonPatch } from "./policy/patch-types.ts";
export {
  type ExpressionUse,
  type NamedExpression,
  PolicyExpressions,
  type PolicyOptions,
} from "./policy/policy-expressions.ts";
export { type PolicyInput, PolicyRun } from "./policy/policy-run.ts";
export { COST_MAX, Program } from "./program.ts";
export { compileRegex, Regex } from "./regex/regex.ts";
export { escapeName } from "./type/names.ts";
export { optionalShape, type Schema, shapeOfSchema } from "./type/schema-shape.ts";
export type { Shape } from "./type/shape.ts";
export {
  BOOL,
  BYTES,
  DOUBLE,
  DYN,
  INT,
  listOf,
  mapOf,
  STRING,
  struct,
  TIMESTAMP,
  Type,
} from "./type/type.ts";
export { CelError } from "./value/cel-error.ts";
export { Double } from "./value/number.ts";
export { parseOpenApiDuration } from "./value/openapi-duration.ts";
export { toJson } from "./value/to-json.ts";
