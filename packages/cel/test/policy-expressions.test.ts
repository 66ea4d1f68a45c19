import test from "ava";
import {
  type AuthorizerCheck,
  type CelError,
  type ExpressionUse,
  PolicyExpressions,
  type PolicyInput,
  type PolicyOptions,
  toApplyConfiguration,
  toJsonPatch,
} from "../src/index.ts";

const input: PolicyInput = {
  object: { spec: { replicas: 3 }, metadata: { name: "web", labels: { "a/b": "x" } } },
  oldObject: null,
  request: {
    name: "web",
    namespace: "shop",
    operation: "CREATE",
    userInfo: { username: "jane", groups: ["dev"] },
  },
  namespaceObject: { metadata: { name: "shop", labels: { team: "a" } } },
};

function evaluate(expression: string, options: PolicyOptions = {}, more: Partial<PolicyInput> = {}): unknown {
  const policy = new PolicyExpressions(options);
  const { program, problem } = policy.compile(expression);
  if (!program) return problem.split("\n")[0];
  const { value, error } = policy.start({ ...input, ...more }, 1_000_000).evaluate(program);
  return error ?? value;
}

test("expressions see the request's values and the policy's variables", (t) => {
  const variables = [
    { name: "max", expression: "int(params.data.max)" },
    { name: "tooMany", expression: "object.spec.replicas > variables.max" },
    { name: "broken", expression: "object.nope" },
  ];
  const options = { hasParams: true, variables };
  const params = { data: { max: "2" } };
  t.is(evaluate("variables.tooMany && request.userInfo.groups == ['dev']", options, { params }), true);
  t.is(evaluate("variables.max + 1", options, { params }), 3);
  t.is(
    evaluate("variables.broken", options, { params }),
    'composited variable "broken" fails to evaluate: no such key: nope',
  );
  t.is(evaluate("params == null", { hasParams: true }), true);
  t.is(evaluate("oldObject == null && namespaceObject.metadata.labels.team == 'a'"), true);
  t.is(evaluate("request.nope"), "compilation failed: ERROR: <input>:1:8: undefined field 'nope'");
  const undefinedField = "compilation failed: ERROR: <input>:1:10: undefined field 'nope'";
  t.is(evaluate("variables.nope", { variables: [] }), undefinedField);
  t.regex(String(evaluate("variables.nope")), /undeclared reference to 'variables'/);
});

test("all expressions of a run share one budget, and a variable is paid once", (t) => {
  const variables = [{ name: "costly", expression: "lists.range(600).size()" }];
  const policy = new PolicyExpressions({ variables });
  const program = policy.compile("variables.costly > 0").program!;
  const run = policy.start(input, 700);
  t.is(run.evaluate(program).value, true);
  t.is(run.evaluate(program).value, true);
  t.false(run.isOutOfBudget);
  const other = policy.compile("lists.range(600).size() > 0").program!;
  t.regex(run.evaluate(other).error!, /^validation failed due to running out of cost budget/);
  t.true(run.isOutOfBudget);
});

test("the authorizer is asked what the expression put together", (t) => {
  const asked: AuthorizerCheck[] = [];
  const authorize = (question: AuthorizerCheck) => {
    asked.push(question);
    return { allowed: question.verb === "get", reason: "because" };
  };
  const requestResource = { resource: "configmaps", namespace: "shop" };
  const ask = (expression: string) =>
    evaluate(`authorizer.${expression}`, { hasAuthorizer: true }, { authorize, requestResource });
  t.is(ask("group('apps').resource('deployments').subresource('scale').check('get').allowed()"), true);
  t.is(ask("serviceAccount('shop', 'robot').path('/healthz').check('post').reason()"), "because");
  t.is(ask("requestResource.check('delete').allowed()"), false);
  t.is(ask("group('').resource('')"), "resource must not be empty");
  t.is(ask("serviceAccount('Shop', 'robot')"), "Invalid service account namespace");
  t.deepEqual(asked, [
    { group: "apps", resource: "deployments", subresource: "scale", verb: "get" },
    { serviceAccount: { namespace: "shop", name: "robot" }, path: "/healthz", verb: "post" },
    { ...requestResource, verb: "delete" },
  ]);
  const policy = new PolicyExpressions({ hasAuthorizer: true });
  const message = policy.compileFor("message", "authorizer.path('/').check('get').reason()");
  t.regex(message.problem!, /undeclared reference to 'authorizer'/);
});

test("an expression has the type that its use asks for", (t) => {
  const policy = new PolicyExpressions();
  const problem = (use: ExpressionUse, expression: string) => policy.compileFor(use, expression).problem;
  t.is(problem("condition", "object.ok == true"), undefined);
  t.is(problem("condition", "object.ok"), "must evaluate to bool but got dyn");
  t.is(problem("message", "5"), "must evaluate to string but got int");
  t.is(problem("annotation", "null"), undefined);
  t.is(problem("annotation", "[1]"), "must evaluate to one of [string null_type] but got list(int)");
  t.is(problem("applyConfiguration", "Object{}"), undefined);
  t.is(problem("applyConfiguration", "Object.spec{}"), "must evaluate to Object but got Object.spec");
  t.is(problem("jsonPatch", "JSONPatch{}"), "must evaluate to list(JSONPatch) but got JSONPatch");
  t.regex(problem("condition", "Object{} == Object{}")!, /undeclared reference to 'Object'/);
});

test("mutations build objects and patches", (t) => {
  const policy = new PolicyExpressions();
  const build = (use: ExpressionUse, expression: string) =>
    policy.start(input, 1_000_000).evaluate(policy.compileFor(use, expression).program!).value;
  const apply = (expression: string) => toApplyConfiguration(build("applyConfiguration", expression));
  t.deepEqual(apply("Object{spec: Object.spec{replicas: object.spec.replicas + 1}}"), {
    spec: { replicas: 4 },
  });
  const misnamed = apply("Object{spec: Object.template{replicas: 1}}") as CelError;
  t.regex(misnamed.message, /^type mismatch: unexpected type name "Object.template"/);
  const patch =
    "[JSONPatch{op: 'add', path: '/metadata/labels/' + jsonpatch.escapeKey('a/b~c'), value: {'x': 1}}, " +
    "JSONPatch{op: 'remove', path: '/spec'}]";
  t.deepEqual(toJsonPatch(build("jsonPatch", patch)), [
    { op: "add", path: "/metadata/labels/a~1b~0c", value: { x: 1 } },
    { op: "remove", path: "/spec" },
  ]);
  t.regex((toJsonPatch([1]) as CelError).message, /should evaluate to array of JSONPatch/);
});
