import { generateKeyPairSync } from "node:crypto";
import {
  BearerAuthenticator,
  SecretTokenAuthenticator,
  ServiceAccountAuthenticator,
  ServiceAccountTokens,
  TokenAuthenticatorList,
  TokenFileAuthenticator,
  type TokenSpec,
} from "@quorate/auth";
import { ManualClock } from "@quorate/base";
import type { KubernetesObject } from "@quorate/object";
import { type AdmissionFixture, account, pod } from "./support/admission-fixture.ts";
import { test, withFixture } from "./support/with-fixture.ts";

const keyOf = () =>
  generateKeyPairSync("rsa", { modulusLength: 2048 }).privateKey.export({
    type: "pkcs8",
    format: "pem",
  }) as string;
const signingKey = keyOf();
const ROBOT = "system:serviceaccount:default:robot";
const START_MS = Date.parse("2026-01-01T00:00:00Z");

function open(fixture: AdmissionFixture) {
  const clock = new ManualClock(START_MS);
  const tokens = new ServiceAccountTokens({ issuer: "https://issuer", signingKey, clock });
  const { stores } = fixture;
  const bearers = new TokenAuthenticatorList([
    new TokenFileAuthenticator([{ secret: "known", name: "known", uid: "", groups: [] }]),
    new SecretTokenAuthenticator(tokens, { stores, clock, log: () => {} }),
    new ServiceAccountAuthenticator(tokens, stores, clock),
  ]);
  const authenticator = new BearerAuthenticator(bearers, tokens.audiences);
  /** The user's name for the audiences that fit, or what is wrong. */
  const judge = async (token: string, ...wanted: string[]): Promise<string> => {
    const { user, audiences, errors } = await authenticator.authenticateToken(token, wanted);
    return user === undefined ? errors.join("; ") : `${user.name} for ${audiences.join(" ")}`;
  };
  return { clock, tokens, authenticator, judge };
}

const wishFor = ({ metadata }: KubernetesObject, more: Partial<TokenSpec> = {}): TokenSpec => ({
  namespace: "default",
  account: { name: metadata.name!, uid: metadata.uid! },
  audiences: ["https://issuer"],
  expirationSeconds: 600,
  warnAfterSeconds: 0,
  bindings: {},
  ...more,
});

const remove = ({ stores }: AdmissionFixture, resource: string, name: string) => {
  const context = { namespace: "default", subresource: "", now: "2026-01-01T00:00:00Z" } as const;
  const writer = { userName: "", userGroups: [], dryRun: false };
  const options = { gracePeriodSeconds: 0 };
  return stores.store("", resource).delete("default", name, options, { ...context, ...writer });
};

test(
  "a token is its account, as long as the account and what it is bound to are there",
  withFixture(async (t, fixture) => {
    const robot = await fixture.add(account("robot"));
    const { metadata } = await fixture.add(pod({ serviceAccountName: "robot" }));
    const { tokens, authenticator, judge } = open(fixture);
    const bindings = { pod: { name: metadata.name!, uid: metadata.uid! } };
    const { token } = await tokens.issue(wishFor(robot, { bindings }));
    const credentials = {
      certificate: undefined,
      headers: { authorization: `bearer ${token}` },
      path: "/api",
    };
    const user = await authenticator.authenticate(credentials);
    t.is(user?.name, ROBOT);
    const groups = ["system:serviceaccounts", "system:serviceaccounts:default", "system:authenticated"];
    t.deepEqual(user?.groups, groups);
    t.deepEqual(user?.extra["authentication.kubernetes.io/pod-name"], ["p"]);
    await remove(fixture, "pods", "p");
    const message = "service account token has been invalidated";
    await t.throwsAsync(async () => authenticator.authenticate(credentials), { message });
    const { token: own } = await tokens.issue(wishFor(robot));
    t.is(await judge(own), `${ROBOT} for https://issuer`);
    await remove(fixture, "serviceaccounts", "robot");
    await fixture.add(account("robot"));
    t.regex(await judge(own), /^service account UID .* does not match claim/);
  }),
);

test(
  "a token is good for its time, with a minute for clocks that differ",
  withFixture(async (t, fixture) => {
    const robot = await fixture.add(account("robot"));
    const { clock, tokens, judge } = open(fixture);
    const { token } = await tokens.issue(wishFor(robot));
    const { token: warned } = await tokens.issue(
      wishFor(robot, { expirationSeconds: 9_000, warnAfterSeconds: 600 }),
    );
    const early = open(fixture);
    early.clock.advance(-90_000);
    t.is(await early.judge(token), "service account token is not valid yet");
    clock.advance(630_000);
    t.is(await judge(token), `${ROBOT} for https://issuer`);
    const { annotations } = await open(fixture).authenticator.authenticateToken(warned, []);
    t.is(annotations, undefined);
    clock.advance(60_000);
    t.is(await judge(token), "service account token has expired");
    t.is(await judge(warned), `${ROBOT} for https://issuer`);
  }),
);

test(
  "a token is judged by the audiences that it must be meant for",
  withFixture(async (t, fixture) => {
    const robot = await fixture.add(account("robot"));
    const { tokens, judge } = open(fixture);
    const { token: vault } = await tokens.issue(wishFor(robot, { audiences: ["vault", "other"] }));
    t.is(await judge(vault, "other", "third", "vault"), `${ROBOT} for other vault`);
    const other = 'token audiences ["vault" "other"] is invalid for the target audiences ["https://issuer"]';
    t.is(await judge(vault, "https://issuer"), other);
    t.is(await judge(vault), other);
    t.is(await judge("known", "vault", "https://issuer"), "known for https://issuer");
    t.is(await judge("known", "vault"), "");
    t.is(await judge("unknown"), "");
  }),
);

test(
  "keys are taken away and added while tokens are in use",
  withFixture(async (t, fixture) => {
    const robot = await fixture.add(account("robot"));
    const { tokens, judge } = open(fixture);
    const { token } = await tokens.issue(wishFor(robot));
    t.is(await judge(token), `${ROBOT} for https://issuer`);
    const next = keyOf();
    tokens.renewKeys({ signingKey: next, otherKeys: [signingKey] });
    t.is(await judge(token), `${ROBOT} for https://issuer`);
    t.is(tokens.keySet().keys.length, 2);
    tokens.renewKeys({ signingKey: next });
    t.is(await judge(token), "invalid signature, no keys found");
    t.throws(() => tokens.renewKeys({ signingKey: "none" }), { code: "BadTokenKey" });
    t.is(await judge((await tokens.issue(wishFor(robot))).token), `${ROBOT} for https://issuer`);
  }),
);

test(
  "a token in a secret is good as long as the secret holds it, and its use is noted there",
  withFixture(async (t, fixture) => {
    const robot = await fixture.add(account("robot"));
    const { tokens, judge } = open(fixture);
    const { uid = "" } = robot.metadata;
    const issue = (secretName: string, accountUid = uid) =>
      tokens.issueForSecret({
        namespace: "default",
        account: { name: "robot", uid: accountUid },
        secretName,
      });
    const token = await issue("robot-token");
    t.is(await judge(token), "Token has been invalidated");
    const secret = (name: string, held: string): KubernetesObject => ({
      kind: "Secret",
      apiVersion: "v1",
      metadata: { name, namespace: "default" },
      type: "Opaque",
      data: { token: Buffer.from(held).toString("base64") },
    });
    await fixture.add(secret("robot-token", token));
    t.is(await judge(token), `${ROBOT} for https://issuer`);
    t.regex(await judge(token, "vault"), /is invalid for the target audiences \["vault"\]/);
    const labelled = async () =>
      (await fixture.stores.store("", "secrets").get("default", "robot-token")).decode();
    while ((await labelled()).metadata.labels === undefined) await new Promise((done) => setImmediate(done));
    t.deepEqual((await labelled()).metadata.labels, { "kubernetes.io/legacy-token-last-used": "2026-01-01" });
    await fixture.add(secret("changed", "other"));
    t.is(await judge(await issue("changed")), "Token does not match server's copy");
    const stale = await issue("stale", "gone");
    await fixture.add(secret("stale", stale));
    t.regex(await judge(stale), /does not match claim \(gone\)/);
  }),
);
