import { generateKeyPairSync } from "node:crypto";
import { type ServiceAccountClaims, ServiceAccountTokens } from "@quorate/auth";
import { SystemClock } from "@quorate/base";
import { notFound } from "@quorate/object";
import { PODS, pod } from "./support/objects.ts";
import { testWithServer } from "./support/with-server.ts";

const ISSUER = "https://kubernetes.default.svc";
const { privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
const signingKey = privateKey.export({ type: "pkcs8", format: "pem" }) as string;
const tokens = new ServiceAccountTokens({ issuer: ISSUER, signingKey, clock: new SystemClock() });
const test = testWithServer({ tokens });

const ACCOUNTS = "/api/v1/namespaces/default/serviceaccounts";

function tokenRequest(spec: Record<string, unknown> = {}) {
  return { kind: "TokenRequest", apiVersion: "authentication.k8s.io/v1", spec };
}

test("a token says whose it is, until when and what it is bound to", async (t) => {
  const { admin } = t.context;
  const { json: account } = await admin.get(`${ACCOUNTS}/default`);
  const { json: running } = await admin.post(PODS, pod("bearer"));
  const boundObjectRef = { kind: "Pod", apiVersion: "v1", name: "bearer" };
  const body = tokenRequest({ boundObjectRef, expirationSeconds: 600 });
  const answer = await admin.post(`${ACCOUNTS}/default/token`, body);
  t.is(answer.status, 201);
  const claims = (await tokens.read(answer.json.status.token)).claims as unknown as ServiceAccountClaims;
  t.is(claims.sub, "system:serviceaccount:default:default");
  t.deepEqual(claims.aud, [ISSUER]);
  t.is(claims.exp - claims.iat, 600);
  t.deepEqual(claims["kubernetes.io"].serviceaccount, { name: "default", uid: account.metadata.uid });
  t.deepEqual(claims["kubernetes.io"].pod, { name: "bearer", uid: running.metadata.uid });
});

test("a pod's token has the uid of a node that the cache lacks yet", async (t) => {
  const { admin, started } = t.context;
  const { json: node } = await admin.post("/api/v1/nodes", { metadata: { name: "new" } });
  const spec = { nodeName: "new", containers: [{ name: "main", image: "main" }] };
  await admin.post(PODS, { metadata: { name: "placed" }, spec });
  const nodes = started.stores.store("", "nodes");
  const { get } = nodes;
  t.teardown(() => Object.assign(nodes, { get }));
  nodes.get = (namespace, name, point) =>
    point?.resourceVersion
      ? Promise.reject(notFound(nodes.resource, name))
      : get.call(nodes, namespace, name);
  const body = tokenRequest({ boundObjectRef: { kind: "Pod", apiVersion: "v1", name: "placed" } });
  const { json } = await admin.post(`${ACCOUNTS}/default/token`, body);
  const claims = (await tokens.read(json.status.token)).claims as unknown as ServiceAccountClaims;
  t.deepEqual(claims["kubernetes.io"].node, { name: "new", uid: node.metadata.uid });
});

test("a pod's token has only the name of a node that does not exist", async (t) => {
  const { admin } = t.context;
  const spec = { nodeName: "gone", containers: [{ name: "main", image: "main" }] };
  await admin.post(PODS, { metadata: { name: "stranded" }, spec });
  const body = tokenRequest({ boundObjectRef: { kind: "Pod", apiVersion: "v1", name: "stranded" } });
  const { json } = await admin.post(`${ACCOUNTS}/default/token`, body);
  const claims = (await tokens.read(json.status.token)).claims as unknown as ServiceAccountClaims;
  t.deepEqual(claims["kubernetes.io"].node, { name: "gone" });
});

test("a token is rejected for too short a life, another account, or an absent object", async (t) => {
  const { admin } = t.context;
  const short = await admin.post(`${ACCOUNTS}/default/token`, tokenRequest({ expirationSeconds: 5 }));
  t.is(short.status, 422);
  const attested = tokenRequest({ attestations: { admissionReviewAPIGroups: ["apps"] } });
  t.is((await admin.post(`${ACCOUNTS}/default/token`, attested)).status, 422);
  t.is(short.json.details.causes[0].field, "spec.expirationSeconds");
  const named = { ...tokenRequest(), metadata: { name: "other" } };
  t.is((await admin.post(`${ACCOUNTS}/default/token`, named)).status, 422);
  t.is((await admin.post(`${ACCOUNTS}/none/token`, tokenRequest())).status, 404);
  const absent = tokenRequest({ boundObjectRef: { kind: "Secret", apiVersion: "v1", name: "none" } });
  t.is((await admin.post(`${ACCOUNTS}/default/token`, absent)).status, 404);
});

test("a pod's service account is checked before its uid", async (t) => {
  const { admin } = t.context;
  await admin.post(ACCOUNTS, { metadata: { name: "stranger" } });
  await admin.post(PODS, pod("recreated"));
  const body = tokenRequest({
    boundObjectRef: { kind: "Pod", apiVersion: "v1", name: "recreated", uid: "old" },
  });
  t.is((await admin.post(`${ACCOUNTS}/stranger/token`, body)).status, 400);
  t.is((await admin.post(`${ACCOUNTS}/default/token`, body)).status, 409);
});

test("the issuer and its keys are published", async (t) => {
  const { admin } = t.context;
  const { json } = await admin.get("/.well-known/openid-configuration");
  t.is(json.issuer, ISSUER);
  t.deepEqual(json.id_token_signing_alg_values_supported, ["ES256"]);
  const keys = await admin.get(new URL(json.jwks_uri).pathname);
  t.is(keys.headers["content-type"], "application/jwk-set+json");
  t.is(keys.json.keys[0].crv, "P-256");
  t.is(keys.json.keys[0].d, undefined, "the private part stays here");
});

test("a forged token is nobody's, and neither is one without a signature", async (t) => {
  const account = { name: "a", uid: "u" };
  const { token } = await tokens.issue({
    ...{ namespace: "n", account, audiences: ["vault"], expirationSeconds: 600, warnAfterSeconds: 0 },
    bindings: {},
  });
  t.truthy((await tokens.read(token)).claims);
  const [head, body, signature] = token.split(".");
  const encode = (text: string) => Buffer.from(text).toString("base64url");
  const forged = Buffer.from(body!, "base64url").toString().replace('"n"', '"m"');
  const { alg: _, ...named } = JSON.parse(Buffer.from(head!, "base64url").toString());
  for (const wrong of [
    `${head}.${encode(forged)}.${signature}`,
    `${encode('{"alg":"none"}')}.${body}.`,
    `${encode(JSON.stringify({ alg: "none", ...named }))}.${body}.`,
    `${encode(JSON.stringify({ alg: "HS256", ...named }))}.${body}.${signature}`,
  ]) {
    t.is((await tokens.read(wrong)).claims, undefined);
  }
});

test("others find the keys by the issuer's name alone where it can be looked up", (t) => {
  const isDiscoverable = (issuer: string) =>
    new ServiceAccountTokens({ issuer, signingKey, clock: new SystemClock() }).isDiscoverable;
  t.true(isDiscoverable("https://example.com/a"));
  for (const issuer of ["issuer", "http://example.com", "https://example.com?a", "https://example.com#a"]) {
    t.false(isDiscoverable(issuer));
  }
});
