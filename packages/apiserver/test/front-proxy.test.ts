import { request } from "node:https";
import {
  AnonymousAuthenticator,
  AuthenticatorList,
  CertificateAuthenticator,
  RequestHeaderAuthenticator,
} from "@quorate/auth";
import { ManualClock, SystemClock } from "@quorate/base";
import { ApiClient, type Json } from "./support/api-client.ts";
import { issueCa, issueCertificate, type KeyPair } from "./support/certificates.ts";
import { testWithServer } from "./support/with-server.ts";

const proxyAuthority = await issueCa("front-proxy-ca");
const strangeAuthority = await issueCa("strange-ca");
const requestHeaders = {
  caFile: "",
  allowedNames: ["front-proxy-client"],
  usernameHeaders: ["X-Remote-User"],
  uidHeaders: ["X-Remote-Uid"],
  groupHeaders: ["X-Remote-Group"],
  extraHeadersPrefix: ["X-Remote-Extra-"],
};
const test = testWithServer({
  requestHeaders,
  authenticator: new AuthenticatorList([
    new RequestHeaderAuthenticator(requestHeaders),
    new CertificateAuthenticator(new SystemClock()),
    new AnonymousAuthenticator(),
  ]),
});

const WHO_AM_I = "/apis/authentication.k8s.io/v1/selfsubjectreviews";
const REVIEW = { kind: "SelfSubjectReview", apiVersion: "authentication.k8s.io/v1" };
const JANE = {
  "X-Remote-User": "jane",
  "X-Remote-Uid": "7",
  "X-Remote-Group": ["cn=admins, ou=groups", "dev"],
  "X-Remote-Extra-Acme.com%2FTeam": "blue",
  "X-Remote-Extra-__proto__": "x",
};
const AS_JANE = {
  username: "jane",
  uid: "7",
  groups: ["cn=admins, ou=groups", "dev", "system:authenticated"],
  extra: { "acme.com/team": ["blue"], ["__proto__"]: ["x"] },
};

/** Over HTTP/1.1, a connection for each. */
function ask(
  url: string,
  ca: string,
  client: KeyPair,
  headers: object,
): Promise<{ status: number; json: Json }> {
  return new Promise((resolve, reject) => {
    const { cert, key } = client;
    const more = { "content-type": "application/json", ...headers };
    const sent = request(`${url}${WHO_AM_I}`, { method: "POST", ca, cert, key, headers: more }, (answer) => {
      let text = "";
      answer.on("data", (chunk) => {
        text += chunk;
      });
      answer.on("end", () => resolve({ status: answer.statusCode!, json: JSON.parse(text) }));
    });
    sent.on("error", reject);
    sent.end(JSON.stringify(REVIEW));
  });
}

test("a front proxy speaks for the user that it names; nobody else does", async (t) => {
  const { server, ca, admin, issue, serving } = t.context.started;
  const { cert, key } = serving;
  server.renewTls({ cert, key, clientCa: ca, proxyCa: proxyAuthority.cert });
  const proxy = await issueCertificate(proxyAuthority, "CN=front-proxy-client");

  const overHttp2 = new ApiClient(server.url, ca, proxy);
  t.teardown(() => overHttp2.close());
  const answer = await overHttp2.post(WHO_AM_I, REVIEW, JANE as never);
  t.deepEqual(answer.json.status.userInfo, AS_JANE);
  t.deepEqual((await ask(server.url, ca, proxy, JANE)).json.status.userInfo, AS_JANE);

  // A user's own certificate says who it is, whatever the headers do.
  t.is((await ask(server.url, ca, admin, JANE)).json.status.userInfo.username, "admin");
  const named = await issue("CN=front-proxy-client");
  t.is((await ask(server.url, ca, named, JANE)).json.status.userInfo.username, "front-proxy-client");

  const refused: Record<string, Promise<{ status: number }>> = {
    "a proxy of another name": ask(server.url, ca, await issueCertificate(proxyAuthority, "CN=other"), JANE),
    "a proxy that names nobody": ask(server.url, ca, proxy, {}),
    "a user's certificate without a name": ask(server.url, ca, await issue("O=system:masters"), {}),
    "a certificate of another authority": ask(
      server.url,
      ca,
      await issueCertificate(strangeAuthority, "CN=front-proxy-client"),
      JANE,
    ),
  };
  for (const [what, answer] of Object.entries(refused)) t.is((await answer).status, 401, what);

  // An authority that is no longer trusted takes its clients along, those that are connected too.
  server.renewTls({ cert, key, clientCa: ca, proxyCa: strangeAuthority.cert });
  t.is((await overHttp2.post(WHO_AM_I, REVIEW, JANE as never)).status, 401);
});

test("a CA between a client and its bundle changes nobody's kind", async (t) => {
  const { server, ca, authority, serving } = t.context.started;
  const { cert, key } = serving;
  server.renewTls({ cert, key, clientCa: ca, proxyCa: proxyAuthority.cert });
  const names: unknown[] = [];
  for (const parent of [authority, proxyAuthority]) {
    const between = await issueCa("between", parent);
    const client = await issueCertificate(between, "CN=front-proxy-client");
    const sent = { cert: `${client.cert}\n${between.cert}`, key: client.key };
    names.push((await ask(server.url, ca, sent, JANE)).json.status.userInfo?.username);
    const overHttp2 = new ApiClient(server.url, ca, sent);
    t.teardown(() => overHttp2.close());
    names.push((await overHttp2.post(WHO_AM_I, REVIEW, JANE as never)).json.status.userInfo?.username);
  }
  t.deepEqual(names, ["front-proxy-client", "front-proxy-client", "jane", "jane"]);
});

test.serial("an intermediate CA counts without its root, and its siblings do not", async (t) => {
  const { server, ca, serving } = t.context.started;
  const users = await issueCa("users", strangeAuthority);
  const proxies = await issueCa("proxies", strangeAuthority);
  server.renewTls({ cert: serving.cert, key: serving.key, clientCa: users.cert, proxyCa: proxies.cert });
  const found: unknown[] = [];
  for (const signer of [users, proxies, await issueCa("others", strangeAuthority)]) {
    const { cert, key } = await issueCertificate(signer, "CN=front-proxy-client");
    for (const sent of [cert, [cert, signer.cert, strangeAuthority.cert].join("\n")]) {
      const { status, json } = await ask(server.url, ca, { cert: sent, key }, JANE);
      found.push(json.status.userInfo?.username ?? status);
    }
  }
  t.deepEqual(found, ["front-proxy-client", "front-proxy-client", "jane", "jane", 401, 401]);
});

test("a proxy's certificate ends for an open connection too", (t) => {
  const subject = { commonName: "front-proxy-client", organizations: [], uid: "", sha256: "" };
  const proxyCertificate = { ...subject, notBeforeMs: 0, notAfterMs: 1_000 };
  const shown = { certificate: undefined, proxyCertificate, headers: { "x-remote-user": "jane" }, path: "/" };
  const at = (ms: number) => new RequestHeaderAuthenticator(requestHeaders, new ManualClock(ms));
  t.is(at(999).authenticate(shown)?.name, "jane");
  t.throws(() => at(1_000).authenticate(shown), { message: /has expired/ });
});
