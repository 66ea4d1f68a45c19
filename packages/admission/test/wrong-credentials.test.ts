/**
 * The wrong credentials of ordinary life, some thousands of them: whoever shows them gets in as nobody, not
 * even as a stranger, and nothing else comes of it than a refusal. SEED reproduces a run.
 */
import { generateKeyPairSync, randomInt } from "node:crypto";
import {
  AuthenticationError,
  type Credentials,
  openAuthentication,
  ServiceAccountTokens,
  type TokenSpec,
} from "@quorate/auth";
import { ManualClock, type Random, seededRandom } from "@quorate/base";
import type { KubernetesObject } from "@quorate/object";
import { account, pod } from "./support/admission-fixture.ts";
import { test, withFixture } from "./support/with-fixture.ts";

const ATTEMPTS = 4_000;
const seed = Number(process.env["SEED"] ?? randomInt(2 ** 31));
const START_MS = Date.parse("2026-01-01T00:00:00Z");
const ISSUER = "https://issuer";
const OVERSIZED = 200_000;

const keyOf = (): string =>
  generateKeyPairSync("ec", { namedCurve: "P-256" }).privateKey.export({
    type: "pkcs8",
    format: "pem",
  }) as string;
const encode = (value: unknown): string => Buffer.from(JSON.stringify(value)).toString("base64url");
const asBasic = (pair: string): string => `Basic ${Buffer.from(pair).toString("base64")}`;
const textOf = (random: Random, length: number): string =>
  Array.from({ length }, () => String.fromCharCode(33 + random.int(94))).join("");

test(
  "wrong credentials are refused, whatever is wrong with them",
  withFixture(async (t, fixture) => {
    const random = seededRandom(seed);
    const pick = <T>(all: readonly T[]): T => all[random.int(all.length)]!;
    const clock = new ManualClock(START_MS);
    const signingKey = keyOf();
    const tokens = new ServiceAccountTokens({ issuer: ISSUER, signingKey, clock });
    const strangers = new ServiceAccountTokens({ issuer: ISSUER, signingKey: keyOf(), clock });
    const elsewhere = new ServiceAccountTokens({ issuer: "https://other", signingKey, clock });
    const ground = { stores: fixture.stores, clock, log: () => {}, tokens };
    const { authenticator } = await openAuthentication(
      {
        tokenUsers: [{ secret: "file-token", name: "jane", uid: "", groups: [] }],
        basicUsers: [{ secret: "password", name: "joe", uid: "", groups: [] }],
        bootstrapTokens: true,
      },
      ground,
    );
    const robot = await fixture.add(account("robot"));
    const running = await fixture.add(pod({ serviceAccountName: "robot" }));
    const bootstrap = (id: string, more: Record<string, string>): KubernetesObject => ({
      kind: "Secret",
      apiVersion: "v1",
      metadata: { name: `bootstrap-token-${id}`, namespace: "kube-system" },
      type: "bootstrap.kubernetes.io/token",
      data: Object.fromEntries(
        Object.entries({
          "token-id": id,
          "token-secret": "0123456789abcdef",
          "usage-bootstrap-authentication": "true",
          ...more,
        }).map(([key, value]) => [key, Buffer.from(value).toString("base64")]),
      ),
    });
    await fixture.add(bootstrap("unused", { "usage-bootstrap-authentication": "false" }));
    await fixture.add(bootstrap("overdu", { expiration: "2025-12-31T00:00:00Z" }));
    await fixture.add(bootstrap("strang", { "auth-extra-groups": "system:masters" }));

    const wish: TokenSpec = {
      namespace: "default",
      audiences: [ISSUER],
      expirationSeconds: 3_600,
      warnAfterSeconds: 0,
      account: { name: "robot", uid: robot.metadata.uid! },
      bindings: {},
    };
    const issue = async (more: Partial<TokenSpec> = {}, by = tokens) =>
      (await by.issue({ ...wish, ...more })).token;
    const right = await issue();
    const secretToken = await tokens.issueForSecret({ ...wish, secretName: "none" });
    const [head, body, signature] = right.split(".") as [string, string, string];
    const claims = JSON.parse(Buffer.from(body, "base64url").toString());
    const named = JSON.parse(Buffer.from(head, "base64url").toString());
    const { uid = "" } = running.metadata;
    const fixed = await Promise.all([
      issue({ audiences: ["vault"] }),
      issue({ audiences: [] }).then(() => issue({ audiences: ["https://issuer/"] })),
      issue({ expirationSeconds: -3_600 }),
      issue({}, strangers),
      issue({}, elsewhere),
      issue({ account: { name: "robot", uid: "former" } }),
      issue({ account: { name: "nobody", uid: "" } }),
      issue({ bindings: { pod: { name: "p", uid: "former" } } }),
      issue({ bindings: { pod: { name: "gone", uid } } }),
      issue({ bindings: { secret: { name: "gone", uid } } }),
      issue({ bindings: { node: { name: "gone", uid } } }),
    ]);
    const asBearer = (token: string): Credentials["headers"] => ({
      authorization: `${pick(["Bearer", "bearer", "BEARER"])} ${token}`,
    });
    const flip = (text: string): string => {
      // The last character of a signature has bits that count for nothing.
      const at = random.int(text.length - 1);
      return text.slice(0, at) + (text[at] === "A" ? "B" : "A") + text.slice(at + 1);
    };
    const wrong: readonly (() => Partial<Credentials> | Credentials["headers"])[] = [
      () => asBearer(pick(fixed)),
      () => asBearer(secretToken),
      () => asBearer(`${head}.${body}.${flip(signature)}`),
      () => asBearer(`${head}.${flip(body)}.${signature}`),
      () => asBearer(`${head}.${encode({ ...claims, sub: textOf(random, 9) })}.${signature}`),
      () =>
        asBearer(
          `${encode({ ...named, alg: pick(["none", "None", "HS256", "RS256"]) })}.${body}.${signature}`,
        ),
      () => asBearer(`${encode({ alg: "none" })}.${body}.`),
      () => asBearer(`${head}.${body}`),
      () => asBearer(`${right}.${signature}`),
      () => asBearer(textOf(random, 1 + random.int(300))),
      () => asBearer(`${right.slice(0, 1 + random.int(right.length - 3))}`),
      () => asBearer("x".repeat(random.int(20) === 0 ? OVERSIZED : 5_000)),
      () => asBearer(`file-token${pick(["x", ".", "\u0000"])}`),
      () => asBearer(`${pick(["unused", "overdu", "strang", "absent"])}.0123456789abcdef`),
      () => ({
        authorization: asBasic(`${pick(["joe", "nobody", ""])}:${textOf(random, 8)}`),
      }),
      () => ({ authorization: `Basic ${textOf(random, 12)}` }),
      () => ({ isCertificateUnknown: true }),
      () => {
        const isOld = random.int(2) === 0;
        const [from, to] = isOld ? [-9_000, -1] : [1, 9_000];
        const known = { commonName: "admin", organizations: ["system:masters"], uid: "", sha256: "" };
        return { certificate: { ...known, notBeforeMs: START_MS + from, notAfterMs: START_MS + to } };
      },
    ];

    const refusals = new Set<string>();
    for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
      const kind = random.int(wrong.length);
      const shown = wrong[kind]!();
      const isHeader = "authorization" in shown;
      const credentials: Credentials = {
        certificate: undefined,
        path: pick(["/healthz", "/api", "/version", "/a/../b", "//"]),
        ...(isHeader ? { headers: shown as Credentials["headers"] } : { headers: {}, ...shown }),
      };
      let who: unknown;
      try {
        who = await authenticator.authenticate(credentials);
      } catch (error) {
        if (!(error instanceof AuthenticationError)) throw error;
        refusals.add(String(kind));
        continue;
      }
      t.fail(`SEED=${seed}: ${JSON.stringify(shown).slice(0, 300)} is ${JSON.stringify(who)}`);
      return;
    }
    t.is(refusals.size, wrong.length, "each kind was tried");
    const known = await authenticator.authenticate({
      certificate: undefined,
      path: "/api",
      headers: { authorization: `Bearer ${right}` },
    });
    t.is(known?.name, "system:serviceaccount:default:robot");
    const message = "invalid username/password combination";
    for (const pair of ["joe:wrong", "nobody:password"]) {
      const headers = { authorization: asBasic(pair) };
      const refused = async () => authenticator.authenticate({ certificate: undefined, path: "/", headers });
      await t.throwsAsync(refused, { message }, "nobody learns which names there are");
    }
  }),
);
