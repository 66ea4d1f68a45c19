/** Status codes for paths in and around the route table: those of kube-apiserver 1.37. */
import { type Authorizer, AuthorizerList, SuperuserAuthorizer } from "@quorate/auth";
import { parseRequestInfo } from "../src/request/request-info.ts";
import { parseRequestTarget } from "../src/request/request-target.ts";
import { ApiClient } from "./support/api-client.ts";
import { CONFIG_MAPS, configMap, PODS } from "./support/objects.ts";
import { testWithServer } from "./support/with-server.ts";

/** A user's name lists its verbs, joined by underscores; a constrained verb is listed by its last part. */
const byName: Authorizer = {
  authorize: ({ name }, { verb }) => {
    const isAllowed = verb === "impersonate:user-info" || name.split("_").includes(verb.split(":").at(-1)!);
    return { decision: isAllowed ? "allow" : "noOpinion", reason: "" };
  },
  rulesOf: () => ({ resourceRules: [], nonResourceRules: [], incomplete: false }),
};
const test = testWithServer({ authorizer: new AuthorizerList([new SuperuserAuthorizer(), byName]) });

const CODES: readonly (readonly [string, string, number])[] = [
  ["GET", "/api/v1/namespaces/default/namespaces", 404],
  ["DELETE", "/api/v1/namespaces/default/namespaces/kube-public", 404],
  ["GET", "/api/v1/namespaces/default/namespaces/default", 404],
  ["GET", "/api/v1/namespaces//nodes", 404],
  ["GET", "/api/v1/namespaces//pods", 200],
  ["GET", "/api/v1/pods//", 200],
  ["GET", "/api/v1/namespaces%2Fdefault", 200],
  ["GET", "/apis//v1/namespaces/default/secrets", 404],
  ["GET", "//api/v1/namespaces", 404],
  ["GET", "/api/v1/watch/namespaces/default/namespaces", 404],
  ["GET", "/api/v1/watch/namespaces/default/secrets/s/x", 404],
  ["GET", "/api/v1/watch/namespaces/default/pods/p/proxy", 404],
  ["GET", "/api/v1/watch/secrets/s", 404],
  ["GET", "/api/v1/watch/componentstatuses", 404],
  ["GET", "/api/v1/watch/namespaces/default/secrets/s?fieldSelector=metadata.name=t", 400],
  ["DELETE", "/api/v1/watch/namespaces/default/secrets", 405],
  ["GET", "/api/v1/proxy/namespaces/default/pods/p", 404],
  ["GET", "/api/v1/namespaces/default/bindings/b", 404],
  ["GET", "/api/v1/namespaces/default/bindings", 405],
  ["POST", "/api/v1/bindings", 404],
  ["POST", "/api/namespaces", 404],
  ["POST", "/apis/nothing", 404],
  ["POST", "/apis/apps/v1", 405],
  ["POST", `${PODS}//binding`, 400],
  ["GET", `${PODS}//status`, 400],
  ["GET", `${PODS}//binding`, 405],
  ["PUT", PODS, 405],
  ["POST", `${PODS}/p`, 405],
  ["OPTIONS", PODS, 405],
  ["OPTIONS", "/api/v1/nothing", 404],
  ["GET", `${PODS}/caf%E9`, 404],
  ["GET", `${PODS}/p/portforward?ports=80,x`, 400],
  ["GET", `${PODS}/p/portforward?ports=65536`, 400],
  ["GET", "/metrics/", 404],
  ["GET", "/healthz/", 404],
  ["GET", "//a@b/metrics?#", 404],
  ["GET", "/version/", 200],
  ["GET", "/api/", 200],
  ["GET", "/apis/apps/v1/", 200],
];

test("a path outside the route table is a 404, a wrong method a 405, an empty name a 400", async (t) => {
  for (const [method, path, code] of CODES) {
    t.is((await t.context.admin.request(method, path)).status, code, `${method} ${path}`);
  }
});

test("authorizers get the attributes that kube-apiserver gives them", (t) => {
  const infoOf = (url: string) => {
    const { path, query } = parseRequestTarget(url);
    return parseRequestInfo("GET", path, query);
  };
  t.like(infoOf("/api/v1/watch/namespaces/a/pods/p/log"), { verb: "watch", subresource: "log" });
  t.is(infoOf("/api/v1/watch/pods?fieldSelector=spec.nodeName=n").fieldSelector, undefined);
  t.is(infoOf("/api/v1/pods?fieldSelector=metadata.name=a/b").name, "");
  t.is(infoOf("/api/v1/pods??watch=1").verb, "list");
  t.is(infoOf("https://host/api/v1/pods/caf%C3%A9").name, "café");
  for (const url of ["api/v1/pods", "x://host/metrics", "/api/%zz"])
    t.throws(() => infoOf(url), undefined, url);
});

test("asOf needs list or watch beside get, also of a constrained impersonator", async (t) => {
  const { admin, started } = t.context;
  const { json } = await admin.post(CONFIG_MAPS, configMap("past"));
  const path = `${CONFIG_MAPS}/past?asOf=${json.metadata.resourceVersion}`;
  const as = (user: string) => ({ "impersonate-user": user });
  const refused = await admin.get(path, as("get"));
  t.is(refused.status, 403);
  t.regex(refused.json.message, /cannot list resource "configmaps".*asOf/);
  t.is((await admin.get(path, as("get_list"))).status, 200);
  t.is((await admin.get(path, as("get_watch"))).status, 200);
  const getter = new ApiClient(started.server.url, started.ca, await started.issue("CN=get"));
  t.teardown(() => getter.close());
  t.is((await getter.get(`${CONFIG_MAPS}/past`, as("get_list"))).status, 200);
  t.regex((await getter.get(path, as("get_list"))).json.message, /cannot impersonate-on:user-info:list/);
});
