import {
  AuthorizerList,
  RbacAuthorizer,
  RoleInformer,
  SuperuserAuthorizer,
  type UserInfo,
} from "@quorate/auth";
import { SystemClock, silent } from "@quorate/base";
import type { KubernetesObject } from "@quorate/object";
import test from "ava";
import { RoleEscalation } from "../src/rbac/role-escalation.ts";
import { admin, openFixture } from "./support/admission-fixture.ts";
import { lag } from "./support/lag.ts";
import { rejectionOf } from "./support/with-fixture.ts";

const API = "rbac.authorization.k8s.io/v1";
const REF = { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole" };
const ann: UserInfo = { name: "ann", uid: "", groups: ["system:authenticated"], extra: {} };

function clusterRole(name: string, verbs: readonly string[], resource: string, more = {}): KubernetesObject {
  const rules = [{ verbs, apiGroups: ["", "rbac.authorization.k8s.io"], resources: [resource], ...more }];
  return { kind: "ClusterRole", apiVersion: API, metadata: { name }, rules } as never;
}

function bindingTo(name: string, namespace?: string): KubernetesObject {
  const kind = namespace === undefined ? "ClusterRoleBinding" : "RoleBinding";
  const subjects = [{ kind: "User", apiGroup: "rbac.authorization.k8s.io", name: "ann" }];
  const metadata = { name, ...(namespace && { namespace }) };
  return { kind, apiVersion: API, metadata, roleRef: { ...REF, name }, subjects } as never;
}

test("nobody grants more than they have, unless allowed to escalate or bind", async (t) => {
  const fixture = await openFixture();
  const roles = new RoleInformer(fixture.stores, new SystemClock(), silent);
  try {
    const rbac = new RbacAuthorizer(roles);
    const authorizer = new AuthorizerList([new SuperuserAuthorizer(), rbac]);
    const escalation = new RoleEscalation(rbac, authorizer, fixture.stores);
    const write = async (object: KubernetesObject, user = ann, oldObject?: KubernetesObject) => {
      const operation = oldObject === undefined ? "CREATE" : "UPDATE";
      await escalation.mutate(fixture.request(object, { user, oldObject, operation }));
    };
    await roles.ready();
    await fixture.add(clusterRole("reader", ["get", "list"], "pods"));
    await fixture.add(bindingTo("reader"));

    await t.notThrowsAsync(() => write(clusterRole("same", ["get"], "pods")));
    await t.notThrowsAsync(() => write(clusterRole("all", ["*"], "*"), admin));
    const refused = await rejectionOf(t, () => write(clusterRole("more", ["get", "delete"], "pods")));
    t.is(refused.code, 403);
    t.true(refused.message.includes('user "ann" (groups=["system:authenticated"]) is attempting to grant'));
    t.true(refused.message.includes('{APIGroups:[""], Resources:["pods"], Verbs:["delete"]}'));

    const wide = clusterRole("wide", ["delete"], "pods");
    await fixture.add(wide);
    t.is((await rejectionOf(t, () => write(bindingTo("wide", "default")))).code, 403);
    t.like(await rejectionOf(t, () => write(bindingTo("absent", "default"))), {
      code: 404,
      message: 'rolebindings.rbac.authorization.k8s.io "absent" not found',
    });
    const toRole = { ...bindingTo("reader"), roleRef: { ...REF, kind: "Role", name: "reader" } };
    t.is((await rejectionOf(t, () => write(toRole))).code, 400);
    // The garbage collector's fields are anybody's who may write the role.
    const held = { ...wide, metadata: { ...wide.metadata, finalizers: ["example.com/held"] } };
    await t.notThrowsAsync(() => write(wide, ann, held));

    const granting = { resourceNames: ["wide"] };
    await fixture.add(clusterRole("binder", ["bind"], "clusterroles", granting));
    await fixture.add(bindingTo("binder"));
    await t.notThrowsAsync(() => write(bindingTo("wide", "default")));
    t.is((await rejectionOf(t, () => write(clusterRole("more", ["delete"], "pods")))).code, 403);
    await fixture.add(clusterRole("of-one", ["escalate"], "clusterroles", { resourceNames: ["more"] }));
    await fixture.add(bindingTo("of-one"));
    const named = fixture.request(clusterRole("more", ["delete"], "pods"), { user: ann });
    await t.notThrowsAsync(escalation.mutate({ ...named, verb: "patch" }));
    t.is((await rejectionOf(t, () => escalation.mutate({ ...named, verb: "create" }))).code, 403);
    await fixture.add(clusterRole("escalator", ["escalate"], "clusterroles"));
    await fixture.add(bindingTo("escalator"));
    await t.notThrowsAsync(() => write(clusterRole("more", ["delete"], "pods")));
  } finally {
    roles.stop();
    await fixture.close();
  }
});

test("the check sees the roles and bindings that another server has just written", async (t) => {
  const fixture = await openFixture({ prepareKv: lag });
  const roles = new RoleInformer(fixture.stores, new SystemClock(), silent);
  t.teardown(() => {
    roles.stop();
    return fixture.close();
  });
  await roles.ready();
  const rbac = new RbacAuthorizer(roles);
  const escalation = new RoleEscalation(rbac, rbac, fixture.stores);
  const write = (object: KubernetesObject) => escalation.mutate(fixture.request(object, { user: ann }));
  const writeElsewhere = (object: KubernetesObject) =>
    fixture.kv.put({
      key: Buffer.from(`/registry/${object.kind.toLowerCase()}s/${object.metadata.name}`),
      value: Buffer.from(JSON.stringify(object)),
    });
  await writeElsewhere(clusterRole("reader", ["get"], "pods"));
  await writeElsewhere(bindingTo("reader"));
  await t.notThrowsAsync(write(clusterRole("same", ["get"], "pods")));
  await writeElsewhere(clusterRole("same", ["get"], "pods"));
  await t.notThrowsAsync(write(bindingTo("same", "default")));
  await writeElsewhere(clusterRole("same", ["*"], "*"));
  t.is((await rejectionOf(t, () => write(bindingTo("same", "default")))).code, 403);
});
