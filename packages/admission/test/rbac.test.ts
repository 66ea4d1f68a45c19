import {
  type AccessAttributes,
  missingPermissions,
  RbacAuthorizer,
  RoleIndex,
  RoleInformer,
  ruleAllows,
  type UserInfo,
} from "@quorate/auth";
import { SystemClock, seededRandom, silent } from "@quorate/base";
import type { KubernetesObject } from "@quorate/object";
import test from "ava";
import { openFixture } from "./support/admission-fixture.ts";

interface Rule {
  readonly verbs: readonly string[];
  readonly apiGroups?: readonly string[];
  readonly resources?: readonly string[];
  readonly resourceNames?: readonly string[];
  readonly nonResourceURLs?: readonly string[];
}

const RBAC = "rbac.authorization.k8s.io";

function rule(given: Rule) {
  return { apiGroups: [], resources: [], resourceNames: [], nonResourceURLs: [], ...given };
}

function wanted(verb: string, what: string, more: Partial<AccessAttributes> = {}): AccessAttributes {
  const [resource = "", subresource = ""] = what.split("/");
  const attributes = { verb, group: "", version: "v1", resource, subresource, namespace: "", name: "" };
  return { isResource: true, path: "", ...attributes, ...more };
}

function user(name: string, ...groups: string[]): UserInfo {
  return { name, uid: "", groups, extra: {} };
}

function role(
  kind: "Role" | "ClusterRole",
  namespace: string,
  name: string,
  rules: Rule[],
): KubernetesObject {
  const metadata = namespace === "" ? { name } : { name, namespace };
  return { kind, apiVersion: `${RBAC}/v1`, metadata, rules } as never;
}

function binding(
  namespace: string,
  name: string,
  [kind, roleName]: readonly ["Role" | "ClusterRole", string],
  subjects: readonly Record<string, string>[],
): KubernetesObject {
  return {
    kind: namespace === "" ? "ClusterRoleBinding" : "RoleBinding",
    apiVersion: `${RBAC}/v1`,
    metadata: namespace === "" ? { name } : { name, namespace },
    roleRef: { apiGroup: RBAC, kind, name: roleName },
    subjects,
  } as never;
}

const MATCHES: readonly (readonly [string, Rule, AccessAttributes, boolean])[] = [
  ["a resource", { verbs: ["get"], apiGroups: [""], resources: ["pods"] }, wanted("get", "pods"), true],
  ["not its log", { verbs: ["get"], apiGroups: [""], resources: ["pods"] }, wanted("get", "pods/log"), false],
  ["the log", { verbs: ["get"], apiGroups: [""], resources: ["pods/log"] }, wanted("get", "pods/log"), true],
  ["any log", { verbs: ["get"], apiGroups: [""], resources: ["*/log"] }, wanted("get", "pods/log"), true],
  [
    "any log is no pod",
    { verbs: ["*"], apiGroups: ["*"], resources: ["*/log"] },
    wanted("get", "pods"),
    false,
  ],
  [
    "a longer resource of the same end",
    { verbs: ["*"], apiGroups: ["*"], resources: ["ds/log"] },
    wanted("get", "pods/log"),
    false,
  ],
  ["everything", { verbs: ["*"], apiGroups: ["*"], resources: ["*"] }, wanted("get", "pods/log"), true],
  ["another group", { verbs: ["*"], apiGroups: ["apps"], resources: ["*"] }, wanted("get", "pods"), false],
  [
    "a name",
    { verbs: ["get"], apiGroups: [""], resources: ["pods"], resourceNames: ["a"] },
    wanted("get", "pods", { name: "a" }),
    true,
  ],
  [
    "a name is no list",
    { verbs: ["list"], apiGroups: [""], resources: ["pods"], resourceNames: ["a"] },
    wanted("list", "pods"),
    false,
  ],
  [
    "a path and all below",
    { verbs: ["get"], nonResourceURLs: ["/logs/*"] },
    wanted("get", "", { isResource: false, path: "/logs/a/b" }),
    true,
  ],
  [
    "resources are no paths",
    { verbs: ["*"], apiGroups: ["*"], resources: ["*"] },
    wanted("get", "", { isResource: false, path: "/metrics" }),
    false,
  ],
];

for (const [title, given, attributes, expected] of MATCHES) {
  test(`a rule matches: ${title}`, (t) => t.is(ruleAllows(rule(given), attributes), expected));
}

test("what is missing is told by resource, with its verbs together", (t) => {
  const held = [rule({ verbs: ["get"], apiGroups: ["apps"], resources: ["*"] })];
  const asked = [
    rule({ verbs: ["get", "list", "watch"], apiGroups: ["apps"], resources: ["deployments"] }),
    rule({ verbs: ["get"], nonResourceURLs: ["/metrics"] }),
  ];
  t.deepEqual(missingPermissions(held, asked), [
    '{APIGroups:["apps"], Resources:["deployments"], Verbs:["list" "watch"]}',
    '{NonResourceURLs:["/metrics"], Verbs:["get"]}',
  ]);
  t.deepEqual(missingPermissions([...held, ...asked], asked), []);
});

test("a role of more single rights than anyone can look at is rejected at once", (t) => {
  const many = Array.from({ length: 300 }, (_, index) => `n${index}`);
  const [line, ...others] = missingPermissions([], [rule({ verbs: many, apiGroups: many, resources: many })]);
  t.regex(line!, /more than 100000 single rights/);
  t.is(others.length, 0);
});

test("the index decides as a scan of all bindings does, whatever comes and goes", (t) => {
  const random = seededRandom(7);
  const pick = <T>(from: readonly T[]): T => from[Math.floor(random.next() * from.length)]!;
  const index = new RoleIndex();
  const rbac = new RbacAuthorizer({ index });
  const roles = new Map<string, KubernetesObject>();
  const bindings = new Map<string, KubernetesObject>();
  const scan = (who: UserInfo, what: AccessAttributes): boolean =>
    [...bindings.values()].some((one) => {
      const { namespace = "" } = one.metadata;
      if (namespace !== "" && namespace !== what.namespace) return false;
      const { roleRef, subjects } = one as unknown as {
        roleRef: { kind: string; name: string };
        subjects: { kind: string; name: string }[];
      };
      const isMeant = subjects.some(({ kind, name }) =>
        kind === "User" ? name === who.name : who.groups.includes(name),
      );
      const found = roles.get(`${roleRef.kind === "Role" ? namespace : ""}/${roleRef.name}`);
      const rules = ((found as unknown as { rules?: Rule[] })?.rules ?? []).map(rule);
      return isMeant && rules.some((each) => ruleAllows(each, what));
    });
  let allowed = 0;
  for (let step = 0; step < 3_000; step++) {
    const namespace = pick(["", "a", "b"]);
    const name = pick(["x", "y", "z"]);
    const key = `${namespace}/${name}`;
    const turn = random.next();
    if (turn < 0.2) {
      const rules = [
        { verbs: [pick(["get", "list"])], apiGroups: [""], resources: [pick(["pods", "nodes"])] },
      ];
      roles.set(key, role(namespace === "" ? "ClusterRole" : "Role", namespace, name, rules));
      index.setRole(roles.get(key)!);
    } else if (turn < 0.25) {
      roles.delete(key);
      index.removeRole(key);
    } else if (turn < 0.45) {
      const ref = [namespace === "" ? "ClusterRole" : pick(["Role", "ClusterRole"]), pick(["x", "y", "z"])];
      const subjects = [
        { kind: "User", name: pick(["ann", "bob"]) },
        { kind: "Group", name: pick(["dev", "ops"]) },
      ];
      bindings.set(key, binding(namespace, name, ref as never, subjects));
      index.setBinding(bindings.get(key)!);
    } else if (turn < 0.55) {
      bindings.delete(key);
      index.removeBinding(key);
    }
    if (bindings.size === 0) continue;
    const who = user(pick(["ann", "bob", "cid"]), pick(["dev", "ops", "none"]));
    const what = wanted(pick(["get", "list"]), pick(["pods", "nodes"]), { namespace: pick(["", "a", "b"]) });
    const isAllowed = rbac.authorize(who, what).decision === "allow";
    t.is(isAllowed, scan(who, what));
    if (isAllowed) allowed++;
  }
  t.true(allowed > 100);
});

test("a binding counts with the next request, and names itself in the response", async (t) => {
  const fixture = await openFixture();
  const roles = new RoleInformer(fixture.stores, new SystemClock(), silent);
  try {
    const rbac = new RbacAuthorizer(roles);
    const robot = user("system:serviceaccount:default:robot", "system:serviceaccounts");
    const read = wanted("get", "pods", { namespace: "default", name: "p" });
    await roles.ready();
    const subjects = [{ kind: "ServiceAccount", name: "robot", namespace: "" }];
    await fixture.add(binding("default", "reads", ["Role", "reader"], subjects));
    const missing = 'RBAC: role.rbac.authorization.k8s.io "reader" not found';
    t.deepEqual(rbac.authorize(robot, read), { decision: "noOpinion", reason: missing });
    const rules = [{ verbs: ["get"], apiGroups: [""], resources: ["pods"] }];
    await fixture.add(role("Role", "default", "reader", rules));
    t.deepEqual(rbac.authorize(robot, read), {
      decision: "allow",
      reason:
        'RBAC: allowed by RoleBinding "reads/default" of Role "reader" to ServiceAccount "robot/default"',
    });
    t.is(rbac.authorize(robot, { ...read, namespace: "other" }).decision, "noOpinion");
    t.deepEqual(rbac.rulesOf(robot, "default").resourceRules, rules);
  } finally {
    roles.stop();
    await fixture.close();
  }
});
