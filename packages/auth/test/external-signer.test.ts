import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { SystemClock } from "@quorate/base";
import test, { type ExecutionContext } from "ava";
import { openServiceAccountTokens } from "../src/tokens/open-tokens.ts";
import type { ServiceAccountTokens } from "../src/tokens/service-account-tokens.ts";
import { SigningProgram } from "./support/signing-program.ts";

const OPTIONS = { issuer: "https://cluster", signingKey: "", clock: new SystemClock() };
const WISH = {
  namespace: "default",
  account: { name: "robot", uid: "7" },
  audiences: ["vault"],
  expirationSeconds: 600,
  warnAfterSeconds: 0,
  bindings: {},
};

async function started(t: ExecutionContext): Promise<{ program: SigningProgram; socket: string }> {
  const folder = await mkdtemp(join(tmpdir(), "quorate-signer-"));
  const socket = join(folder, "signer.sock");
  const program = await SigningProgram.start(socket);
  t.teardown(async () => {
    program.stop();
    await rm(folder, { recursive: true, force: true });
  });
  return { program, socket };
}

async function opened(t: ExecutionContext, signingSocket: string, more = {}): Promise<ServiceAccountTokens> {
  const tokens = await openServiceAccountTokens({ ...OPTIONS, signingSocket, ...more }, () => {});
  t.teardown(() => tokens.close());
  return tokens;
}

test("a program signs tokens, and says by which keys they are known", async (t) => {
  const { program, socket } = await started(t);
  program.addKey("old", true);
  program.addKey("new");
  const tokens = await opened(t, socket);
  t.deepEqual([tokens.options.maxExpirationSeconds, tokens.extendedSeconds], [86_400, 86_400]);
  const published = () => tokens.keySet().keys.map(({ kid }) => kid);
  t.deepEqual(published(), ["first", "new"]);
  const { token } = await tokens.issue(WISH);
  t.like((await tokens.read(token)).claims, { aud: ["vault"], sub: "system:serviceaccount:default:robot" });
  t.is(program.fetches, 1);

  // A key that is not known yet is asked for, once for all who come with it.
  program.addKey("newer");
  const { token: newer } = await (await opened(t, socket)).issue(WISH);
  const before = program.fetches;
  const read = await Promise.all([1, 2, 3].map(() => tokens.read(newer)));
  t.true(read.every(({ claims }) => claims !== undefined));
  t.is(program.fetches, before + 1);
  const [head, claims, signature] = newer.split(".");
  const forged = `${head}.${Buffer.from('{"sub":"admin"}').toString("base64url")}.${signature}`;
  t.is((await tokens.read(forged)).error, "signature verification failed");
  t.is((await tokens.read(`${head}.${claims}.`)).error, "signature verification failed");

  program.stop();
  t.truthy((await tokens.read(token)).claims, "what is known stays so while the program is away");
});

test("a program that signs what nobody may take is rejected", async (t) => {
  const { program, socket } = await started(t);
  const tokens = await opened(t, socket);
  const headers: [object, RegExp][] = [
    [{ alg: "ES256", typ: "JWT", jku: "https://x" }, /must have alg, kid and typ only/],
    [{ alg: "none", typ: "JWT" }, /bad signing algorithm "none"/],
    [{ alg: "ES256", typ: "at+jwt" }, /bad type/],
  ];
  for (const [header, message] of headers) {
    program.header = header;
    await t.throwsAsync(tokens.issue(WISH), { message });
  }
  program.header = { alg: "ES256", typ: "JWT" };
  program.addKey("old", true);
  await t.throwsAsync(tokens.issue(WISH), { message: /\(kid: old\) is excluded from OIDC discovery docs/ });

  const tooLong = opened(t, socket, { maxExpirationSeconds: 100_000 });
  await t.throwsAsync(tooLong, { code: "SIGNER_UNUSABLE", message: /must not be longer than 86400s/ });
  program.longestSeconds = 60;
  await t.throwsAsync(opened(t, socket), {
    code: "SIGNER_UNUSABLE",
    message: /live for 60s, less than 600s/,
  });
});
