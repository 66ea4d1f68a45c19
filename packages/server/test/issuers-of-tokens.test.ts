import { generateKeyPairSync, randomUUID, sign } from "node:crypto";
import { once } from "node:events";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { createServer } from "node:https";
import { type AddressInfo, connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type AuthenticationSettings, openAuthentication, userInfoJson } from "@quorate/auth";
import { ManualClock, SystemClock } from "@quorate/base";
import { issueCa, issueCertificate } from "@quorate/cluster-pki/ca";
import type { JsonObject } from "@quorate/object";
import type { ObjectStores } from "@quorate/registry";
import test, { type ExecutionContext } from "ava";
import { Command } from "commander";
import { configurationSource } from "../src/configuration/configuration-source.ts";
import { type AuthenticationFlags, readAuthenticationSettings } from "../src/flags/authentication-flags.ts";
import { addServeFlags } from "../src/flags/serve-flags.ts";
import { TokenIssuer } from "./support/token-issuer.ts";

async function settingsOf(...args: string[]): Promise<AuthenticationSettings> {
  const command = addServeFlags(new Command("serve")).exitOverride();
  const flags = command.parse(args, { from: "user" }).opts() as AuthenticationFlags;
  return readAuthenticationSettings(flags, { ownProxy: undefined, warn: () => {} });
}

async function fileWith(t: ExecutionContext, name: string, content: string): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), "quorate-issuers-"));
  t.teardown(() => rm(folder, { recursive: true, force: true }));
  await writeFile(join(folder, name), content);
  return join(folder, name);
}

const documentOf = (...jwt: JsonObject[]) =>
  JSON.stringify({ apiVersion: "apiserver.config.k8s.io/v1", kind: "AuthenticationConfiguration", jwt });

/** Judges tokens by settings; tells the user, or the reasons. */
async function opened(t: ExecutionContext, settings: AuthenticationSettings, clock = new SystemClock()) {
  const { path = "" } = settings.jwt?.file ?? {};
  const reloads: string[] = [];
  const proxied: number[] = [];
  const { authenticator, close } = await openAuthentication(settings, {
    stores: {} as ObjectStores,
    clock,
    log: () => {},
    connectInCluster: async (host, port) => {
      proxied.push(port);
      return connect(port, host);
    },
    ...(path !== "" && { source: configurationSource("--authentication-config", path) }),
    reloads: {
      configured: () => reloads.push("configured"),
      reloaded: (isSuccess) => reloads.push(isSuccess ? "success" : "failure"),
    },
  });
  t.teardown(close);
  const judge = async (token: string) => {
    const { user, errors } = await authenticator.authenticateToken!(token, []);
    return user ? userInfoJson(user) : errors.join("; ");
  };
  /** The same once the issuer's keys have been read, or `isYet` says so. */
  const first = async (token: string, isYet = /authenticator not initialized/) => {
    for (;;) {
      const judged = await judge(token);
      if (!isYet.test(String(judged))) return judged;
      await new Promise((resolve) => setImmediate(resolve));
    }
  };
  return { judge, first, reloads, proxied };
}

test("flags name one issuer, whose users have its name in front of theirs", async (t) => {
  const issuer = await TokenIssuer.start(t);
  const authority = await fileWith(t, "ca.crt", issuer.authority);
  const flags = [
    `--oidc-issuer-url=${issuer.url}`,
    "--oidc-client-id=cluster",
    `--oidc-ca-file=${authority}`,
  ];
  const { first, judge } = await opened(
    t,
    await settingsOf(...flags, "--oidc-groups-claim=roles", "--oidc-required-claim=org=acme"),
  );
  const user = { username: `${issuer.url}#jane`, groups: ["dev", "system:authenticated"] };
  t.deepEqual(await first(await issuer.issue({ sub: "jane", roles: "dev", org: "acme" })), user);
  const now = Math.floor(Date.now() / 1000);
  const claims = { sub: "jane", org: "acme" };
  const refused: [string, string, RegExp][] = [
    [
      "another claim",
      await issuer.issue({ ...claims, org: "evil" }),
      /required claim org value does not match/,
    ],
    ["no claim", await issuer.issue({ sub: "jane" }), /required claim org not present in ID token/],
    ["no name", await issuer.issue({ org: "acme" }), /parse username claims "sub": claim not present/],
    [
      "another audience",
      await issuer.issue({ ...claims, aud: "b" }),
      /expected audience "cluster" got \["b"\]/,
    ],
    [
      "expired",
      await issuer.issue({ ...claims, exp: now - 5 }),
      /is expired \(Token Expiry: .* \+0000 UTC\)/,
    ],
    ["no end", await issuer.issue({ ...claims, exp: undefined }), /token is expired/],
    ["not yet", await issuer.issue({ ...claims, nbf: now + 300 }), /before the nbf/],
    [
      "a key that nobody knows",
      await issuer.issue(claims, { kid: "x" }),
      /verify token: failed to verify signature/,
    ],
    ["another issuer", await issuer.issue({ ...claims, iss: "https://b" }), /^$/],
    [
      "no signature",
      `${Buffer.from('{"alg":"none"}').toString("base64url")}.${(await issuer.issue(claims)).split(".")[1]}.`,
      /verify token/,
    ],
  ];
  for (const [what, token, why] of refused) t.regex(String(await judge(token)), why, what);
  const byName = [...flags, "--oidc-username-claim=email"];
  const { first: byAddress } = await opened(t, await settingsOf(...byName));
  const address = { username: "jane@acme.io", groups: ["system:authenticated"] };
  t.deepEqual(await byAddress(await issuer.issue({ email: "jane@acme.io", email_verified: true })), address);
  const unverified = await issuer.issue({ email: "jane@acme.io", email_verified: false });
  t.is(await byAddress(unverified), "oidc: email not verified");
});

test("expressions make users of claims, and rules judge both", async (t) => {
  const issuer = await TokenIssuer.start(t);
  await issuer.rotate("ES384");
  const settings = await settingsOf(
    `--authentication-config=${await fileWith(
      t,
      "authentication.yaml",
      documentOf({
        issuer: {
          ...{ url: issuer.url, certificateAuthority: issuer.authority, audienceMatchPolicy: "MatchAny" },
          audiences: ["cluster", "other"],
        },
        claimValidationRules: [{ expression: "claims.exp - claims.iat <= 3600", message: "too long" }],
        claimMappings: {
          username: { expression: 'claims.name + ":" + claims.acme__dot__io__slash__team' },
          groups: { expression: 'claims.roles.split(",")' },
          uid: { claim: "sub" },
          extra: [{ key: "acme.io/level", valueExpression: "has(claims.level) ? string(claims.level) : ''" }],
        },
        userValidationRules: [
          { expression: "!user.username.startsWith('system:')", message: "no system users" },
          { expression: "user.groups.all(group, group != 'root')" },
        ],
      }),
    )}`,
  );
  const { first, judge } = await opened(t, settings);
  const claims = { sub: "7", name: "jane", "acme.io/team": "blue", roles: "dev,test", level: 3, jti: "id" };
  t.deepEqual(await first(await issuer.issue(claims)), {
    username: "jane:blue",
    uid: "7",
    groups: ["dev", "test", "system:authenticated"],
    extra: { "acme.io/level": ["3"], "authentication.kubernetes.io/credential-id": ["JTI=id"] },
  });
  const judged = async (more: object) => String(await judge(await issuer.issue({ ...claims, ...more })));
  const rule = "oidc: error evaluating user info validation rule: validation expression";
  const named = "'!user.username.startsWith('system:')' failed: no system users";
  t.is(await judged({ name: "system:node" }), `${rule} ${named}`);
  t.is(await judged({ roles: "root" }), `${rule} 'user.groups.all(group, group != 'root')' failed: `);
  t.regex(
    await judged({ exp: Math.floor(Date.now() / 1000) + 9_000 }),
    /claim validation expression: .*too long$/,
  );
  const big = await first(await issuer.issue({ ...claims, level: 12_345_678 }));
  t.like(big, { extra: { "acme.io/level": ["1.2345678e+07"] } }, "numbers are doubles, as in the reference");
  t.regex(await judged({ roles: 5 }), /error evaluating group claim expression: expression 'claims.roles/);
});

test("groups that a token does not hold are fetched from where it says", async (t) => {
  const issuer = await TokenIssuer.start(t);
  const settings = await settingsOf(
    `--oidc-issuer-url=${issuer.url}`,
    "--oidc-client-id=cluster",
    `--oidc-ca-file=${await fileWith(t, "ca.crt", issuer.authority)}`,
    "--oidc-username-prefix=-",
    "--oidc-groups-claim=groups",
  );
  const { first } = await opened(t, settings);
  const elsewhere = await issuer.issue({ groups: ["a", "b"] });
  issuer.documents.set("/groups", () => elsewhere);
  const claims = { sub: "jane", _claim_names: { groups: "src" } };
  const sourced = (path: string) => ({
    ...claims,
    _claim_sources: { src: { endpoint: `${issuer.url}${path}` } },
  });
  const jane = { username: "jane", groups: ["a", "b", "system:authenticated"] };
  t.deepEqual(await first(await issuer.issue(sourced("/groups"))), jane);
  t.regex(
    String(await first(await issuer.issue(sourced("/none")))),
    /could not expand distributed claims: .* 404/,
  );
  t.regex(String(await first(await issuer.issue(claims))), /missing in _claims_sources/);
});

test("new keys count at once, and a changed file once its issuers answer", async (t) => {
  const [one, two] = [await TokenIssuer.start(t), await TokenIssuer.start(t)];
  const entry = (issuer: TokenIssuer): JsonObject => ({
    issuer: { url: issuer.url, certificateAuthority: issuer.authority, audiences: ["cluster"] },
    claimMappings: { username: { claim: "sub", prefix: "" } },
  });
  const file = await fileWith(t, "authentication.json", documentOf(entry(one)));
  const clock = new ManualClock(Date.now());
  const settings = await settingsOf(`--authentication-config=${file}`);
  const { first, judge, reloads } = await opened(t, settings, clock as never);
  const jane = { username: "jane", groups: ["system:authenticated"] };
  const before = await one.issue({ sub: "jane" });
  t.deepEqual(await first(before), jane);
  await one.rotate();
  t.deepEqual(await first(await one.issue({ sub: "jane" }), /failed to verify signature/), jane);
  clock.advance(11_000);
  t.regex(String(await judge(before)), /failed to verify signature/);

  /** Looks at the file again, and waits for what comes of it. */
  const changed = async (content: string, outcome: string) => {
    await writeFile(file, content);
    const known = reloads.length;
    while (!reloads.slice(known).includes(outcome)) {
      clock.advance(1_000);
      await new Promise((resolve) => setImmediate(resolve));
    }
  };
  await changed("kind: Nonsense", "failure");
  const token = await one.issue({ sub: "jane" });
  t.deepEqual(await judge(token), jane);
  await changed(documentOf(entry(two)), "success");
  t.deepEqual(await judge(await two.issue({ sub: "jane" })), jane);
  t.is(await judge(token), "");
});

test("an issuer in the cluster's network is asked through the proxy, and no other", async (t) => {
  const issuer = await TokenIssuer.start(t);
  const { url, authority: certificateAuthority } = issuer;
  const port = Number(new URL(url).port);
  for (const egressSelectorType of ["cluster", "controlplane"]) {
    const document = documentOf({
      issuer: { url, certificateAuthority, audiences: ["cluster"], egressSelectorType },
      claimMappings: { username: { claim: "sub", prefix: "" } },
    });
    const file = await fileWith(t, "issuers.json", document);
    const { first, proxied } = await opened(t, await settingsOf(`--authentication-config=${file}`));
    t.like(await first(await issuer.issue({ sub: "jane" })), { username: "jane" });
    t.deepEqual(proxied, egressSelectorType === "cluster" ? [port, port] : []);
  }
});

test("the token for a claim's place does not follow a redirect to another host", async (t) => {
  const authority = await issueCa("ca");
  const { certificate: cert, key } = await issueCertificate(authority, {
    commonName: "claims",
    hosts: ["127.0.0.1", "localhost"],
    usages: ["serverAuth"],
  });
  const shown: unknown[] = [];
  const server = createServer({ cert, key }, ({ url, headers }, response) => {
    if (url !== "/") response.writeHead(302, { location: `https:/${url}:${port}/` });
    else shown.push(headers.authorization);
    response.end();
  }).listen(0, "127.0.0.1");
  t.teardown(() => server.close());
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  const issuer = await TokenIssuer.start(t);
  const file = await fileWith(t, "ca.crt", `${issuer.authority}\n${authority.certificate}`);
  const flags = [`--oidc-issuer-url=${issuer.url}`, "--oidc-client-id=cluster", `--oidc-ca-file=${file}`];
  const { first } = await opened(t, await settingsOf(...flags, "--oidc-groups-claim=roles"));
  for (const host of ["127.0.0.1", "localhost"]) {
    const far = { endpoint: `https://127.0.0.1:${port}/${host}`, access_token: "t" };
    await first(await issuer.issue({ sub: "jane", _claim_names: { roles: "far" }, _claim_sources: { far } }));
  }
  t.deepEqual(shown, ["Bearer t", undefined]);
});

/** An issuer with RSA keys that a test describes as it likes. */
async function withOwnKeys(t: ExecutionContext) {
  const issuer = await TokenIssuer.start(t);
  const publish = (about: JsonObject = {}, modulusLength = 2048) => {
    const { publicKey, privateKey } = generateKeyPairSync("rsa", { modulusLength });
    issuer.documents.set("/keys", () =>
      JSON.stringify({ keys: [{ ...publicKey.export({ format: "jwk" }), ...about }] }),
    );
    return (claims: JsonObject = {}) => {
      const payload = {
        iss: issuer.url,
        aud: "cluster",
        sub: "jane",
        exp: 4e9,
        jti: randomUUID(),
        ...claims,
      };
      const signed = [{ alg: "RS256", kid: about.kid }, payload]
        .map((part) => Buffer.from(JSON.stringify(part)).toString("base64url"))
        .join(".");
      return `${signed}.${sign("sha256", Buffer.from(signed), privateKey).toString("base64url")}`;
    };
  };
  const issue = publish();
  const ca = await fileWith(t, "ca.crt", issuer.authority);
  const flags = [`--oidc-issuer-url=${issuer.url}`, "--oidc-client-id=cluster", `--oidc-ca-file=${ca}`];
  const { first } = await opened(t, await settingsOf(...flags, "--oidc-groups-claim=groups"));
  return { issue, publish, isAccepted: async (token: string) => typeof (await first(token)) === "object" };
}

test("a fetch of the keys that hangs holds up no later one, and brings no old key back", async (t) => {
  const issuer = await TokenIssuer.start(t);
  const authority = await fileWith(t, "ca.crt", issuer.authority);
  const flags = [
    `--oidc-issuer-url=${issuer.url}`,
    "--oidc-client-id=cluster",
    `--oidc-ca-file=${authority}`,
  ];
  const { first, judge } = await opened(t, await settingsOf(...flags));
  await first(await issuer.issue({ sub: "first" }));
  const keys = issuer.documents.get("/keys")!;
  await issuer.rotate();
  const [oldKeys, oldToken] = [await keys(), await issuer.issue({ sub: "old" })];
  const [asked, response] = [Promise.withResolvers<void>(), Promise.withResolvers<string>()];
  issuer.documents.set("/keys", () => {
    asked.resolve();
    return response.promise;
  });
  const old = judge(oldToken);
  await asked.promise;
  issuer.documents.set("/keys", keys);
  await issuer.rotate();
  t.like(await judge(await issuer.issue({ sub: "new" })), { username: `${issuer.url}#new` });
  response.resolve(oldKeys);
  t.regex(String(await old), /failed to verify id token signature/);
});

test("a new key counts at once and ends the old one, however it is described", async (t) => {
  const { issue, publish, isAccepted } = await withOwnKeys(t);
  let former = issue;
  t.true(await isAccepted(former()));
  for (const about of [
    {},
    { kid: "a", use: "enc", alg: "RS512" },
    { kid: "a", key_ops: ["sign", "verify"] },
  ]) {
    const next = publish(about, about.use ? 2048 : 1024);
    t.true(await isAccepted(next()));
    t.false(await isAccepted(former()));
    former = next;
  }
});

test("a claim of a wrong type rejects a token, and a time may be a string", async (t) => {
  const { issue, isAccepted } = await withOwnKeys(t);
  for (const claims of [{ exp: "4000000000" }, { groups: ["a", null] }, { nbf: null }, { nbf: "1" }]) {
    t.true(await isAccepted(issue(claims)), JSON.stringify(claims));
  }
  const wrong = [
    { nbf: "4000000000" },
    { NBF: 4e9 },
    { nbf: [1] },
    { aud: ["cluster", 1] },
    { iat: "yesterday" },
  ];
  for (const claims of [...wrong, { exp: null }, { nonce: 1 }])
    t.false(await isAccepted(issue(claims)), JSON.stringify(claims));
});
