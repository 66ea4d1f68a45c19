import test from "ava";
import type { UserInfo } from "../src/authentication/user-info.ts";
import type { AccessAttributes, Authorizer } from "../src/authorization/authorizer.ts";
import { impersonate } from "../src/impersonation/impersonation.ts";
import { impersonates, readWantedUser } from "../src/impersonation/wanted-user.ts";

const ann: UserInfo = { name: "ann", uid: "", groups: ["dev"], extra: {} };
const getPod: AccessAttributes = {
  isResource: true,
  verb: "get",
  group: "",
  version: "v1",
  resource: "pods",
  subresource: "",
  namespace: "default",
  name: "p",
  path: "",
};

/** Allows what is listed, as `<verb> <resource> <name>`, and notes what was asked. */
function allowing(...allowed: string[]): { readonly authorizer: Authorizer; readonly asked: string[] } {
  const asked: string[] = [];
  const authorize: Authorizer["authorize"] = (_user, { verb, resource, subresource, name }) => {
    const what = [verb, subresource === "" ? resource : `${resource}/${subresource}`, name].join(" ");
    asked.push(what);
    return { decision: allowed.includes("*") || allowed.includes(what) ? "allow" : "noOpinion", reason: "" };
  };
  const rulesOf = () => ({ resourceRules: [], nonResourceRules: [], incomplete: false });
  return { authorizer: { authorize, rulesOf }, asked };
}

test("the general verb takes a permission for each group, the uid and each extra value", async (t) => {
  const wanted = readWantedUser({
    "impersonate-user": "bob",
    "impersonate-group": "a, b",
    "impersonate-uid": "1",
    "impersonate-extra-scopes%2fx": "view",
  });
  const needed = ["users bob", "uids 1", "groups a", "groups b", "userextras/scopes/x view"];
  const { authorizer, asked } = allowing(...needed.map((what) => `impersonate ${what}`));
  const { user, constraint } = await impersonate(authorizer, ann, wanted, getPod);
  t.is(constraint, "");
  t.deepEqual(user, {
    name: "bob",
    uid: "1",
    groups: ["a", "b", "system:authenticated"],
    extra: { "scopes/x": ["view"] },
  });
  t.deepEqual(asked, ["impersonate-on:user-info:get pods p", ...needed.map((what) => `impersonate ${what}`)]);
});

test("a narrow way is tried first, for the request and for the identity", async (t) => {
  const { authorizer } = allowing(
    "impersonate-on:serviceaccount:get pods p",
    "impersonate:serviceaccount serviceaccounts robot",
  );
  const wanted = readWantedUser({ "impersonate-user": "system:serviceaccount:ns:robot" });
  const { user, constraint } = await impersonate(authorizer, ann, wanted, getPod);
  t.is(constraint, "impersonate:serviceaccount");
  t.deepEqual(user.groups, ["system:serviceaccounts", "system:serviceaccounts:ns", "system:authenticated"]);
  const refused = await t.throwsAsync(impersonate(authorizer, ann, wanted, { ...getPod, verb: "delete" }));
  t.regex(refused!.message, /cannot impersonate-on:serviceaccount:delete resource "pods"/);
});

test("an account acts as the node that its pod is on, and as no other by that way", async (t) => {
  const extra = { "authentication.kubernetes.io/node-name": ["n1"] };
  const agent: UserInfo = { name: "system:serviceaccount:ns:agent", uid: "", groups: [], extra };
  const { authorizer } = allowing(
    "impersonate-on:associated-node:get pods p",
    "impersonate:associated-node nodes *",
  );
  const as = (node: string) => readWantedUser({ "impersonate-user": `system:node:${node}` });
  t.deepEqual((await impersonate(authorizer, agent, as("n1"), getPod)).user.groups, [
    "system:nodes",
    "system:authenticated",
  ]);
  await t.throwsAsync(impersonate(authorizer, agent, as("n2"), getPod));
});

test("only the general verb leads to system:masters", async (t) => {
  const wanted = readWantedUser({ "impersonate-user": "bob", "impersonate-group": "system:masters" });
  const narrow = [
    "impersonate-on:user-info:get pods p",
    "impersonate:user-info users bob",
    "impersonate:user-info groups system:masters",
  ];
  const refused = await t.throwsAsync(impersonate(allowing(...narrow).authorizer, ann, wanted, getPod));
  t.regex(refused!.message, /impersonating the system:masters group is not allowed/);
  t.is((await impersonate(allowing("*").authorizer, ann, wanted, getPod)).constraint, "");
});

test("anonymous users stay anonymous", async (t) => {
  const wanted = readWantedUser({ "impersonate-user": "system:anonymous" });
  const { user } = await impersonate(allowing("*").authorizer, ann, wanted, getPod);
  t.deepEqual(user.groups, ["system:unauthenticated"]);
});

test("groups without a user are rejected, and requests without such headers left alone", (t) => {
  t.throws(() => readWantedUser({ "impersonate-group": "dev" }), {
    message:
      /Groups:\[\]string\{"dev"\}, Extra:map\[string\]\[\]string\(nil\)\} without impersonating a user name/,
  });
  t.false(impersonates({ accept: "*/*" }));
  t.false(impersonates({ "impersonate-user": "", "impersonate-reason": "none" }));
  t.true(impersonates({ "impersonate-uid": "1" }));
});

test("an extra with an empty value takes a permission too, by the general verb", async (t) => {
  const wanted = readWantedUser({ "impersonate-user": "bob", "impersonate-extra-example.com%2fmfa": "" });
  await t.throwsAsync(impersonate(allowing("impersonate users bob").authorizer, ann, wanted, getPod));
  t.is((await impersonate(allowing("*").authorizer, ann, wanted, getPod)).constraint, "");
});

test("a constrained mode takes only extra keys that are domain-prefixed paths", async (t) => {
  const constraintFor = async (key: string) => {
    const wanted = { name: "bob", uid: "", groups: [], extra: { [key]: ["a"] } };
    return (await impersonate(allowing("*").authorizer, ann, wanted, getPod)).constraint;
  };
  t.is(await constraintFor("example.com/a/b:c"), "impersonate:user-info");
  for (const key of ["a", "/a", "a..b/c", "a.b/", "a.b/c d", "a.b/c?d", "a.b/C"])
    t.is(await constraintFor(key), "", key);
});

test("a name that no service account or node can have is a user's", async (t) => {
  for (const name of ["system:serviceaccount:ns:Not_Valid", "system:node:a:b"]) {
    const { authorizer, asked } = allowing("*");
    const { user } = await impersonate(authorizer, ann, readWantedUser({ "impersonate-user": name }), getPod);
    t.is(asked.at(-1), `impersonate:user-info users ${name}`);
    t.deepEqual(user.groups, ["system:authenticated"]);
  }
});

test("an empty group needs a permission like any other, and no constrained verb gives it", async (t) => {
  const wanted = readWantedUser({ "impersonate-user": "bob", "impersonate-group": "" });
  const { authorizer, asked } = allowing("*");
  t.is((await impersonate(authorizer, ann, wanted, getPod)).constraint, "");
  t.is(asked.at(-1), "impersonate groups ");
});

test("from four groups on, a constrained right on the name * covers them all", async (t) => {
  const { authorizer } = allowing(
    "impersonate-on:user-info:get pods p",
    "impersonate:user-info users bob",
    "impersonate:user-info groups *",
  );
  const as = (groups: string) =>
    impersonate(
      authorizer,
      ann,
      readWantedUser({ "impersonate-user": "bob", "impersonate-group": groups }),
      getPod,
    );
  t.deepEqual((await as("a, b, c, d")).user.groups, ["a", "b", "c", "d", "system:authenticated"]);
  await t.throwsAsync(as("a, b, c"));
  await t.throwsAsync(as("a, b, c, system:masters"));
});
