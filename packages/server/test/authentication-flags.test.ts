import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test, { type ExecutionContext } from "ava";
import { Command } from "commander";
import {
  type AuthenticationFlags,
  readAuthenticationSettings,
  serviceAccountIssuerOf,
} from "../src/flags/authentication-flags.ts";
import { addServeFlags } from "../src/flags/serve-flags.ts";

function parse(...args: string[]): AuthenticationFlags {
  const command = addServeFlags(new Command("serve")).exitOverride();
  command.configureOutput({ writeErr: () => {} });
  return command.parse(args, { from: "user" }).opts();
}

async function fileOf(t: ExecutionContext, content: string | Buffer): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), "quorate-users-"));
  t.teardown(() => rm(folder, { recursive: true, force: true }));
  const file = join(folder, "users.csv");
  await writeFile(file, content);
  return file;
}

test("files of users are read as people save them", async (t) => {
  const warnings: string[] = [];
  const sources = { ownProxy: undefined, warn: (text: string) => warnings.push(text) };
  const text = ['abc,jane,7,"dev,test"', "", '"a,""b""",joe,8', ",nobody,9"].join("\r\n");
  const jane = { secret: "abc", name: "jane", uid: "7", groups: ["dev", "test"] };
  const joe = { secret: 'a,"b"', name: "joe", uid: "8", groups: [] };
  const forms = [text, `\ufeff${text}\r\n`, text.replaceAll("\r\n", "\n"), text.replaceAll("\r\n", "\r")];
  for (const form of [...forms, Buffer.from(`\ufeff${text}`, "utf16le")]) {
    const flags = parse(`--token-auth-file=${await fileOf(t, form)}`);
    const { tokenUsers, basicUsers } = await readAuthenticationSettings(flags, sources);
    t.deepEqual([tokenUsers, basicUsers], [[jane, joe], undefined]);
    t.regex(warnings.pop()!, /line 4: the token is empty/);
  }
  t.deepEqual(warnings, []);
  const basic = parse(`--basic-auth-file=${await fileOf(t, "pw,jane,7")}`);
  t.is((await readAuthenticationSettings(basic, sources)).basicUsers?.length, 1);
  t.regex(warnings.join(), /certificates and tokens are safer/);
});

test("what files and flags can't mean is rejected with the place", async (t) => {
  const sources = { ownProxy: undefined, warn: () => {} };
  const cases: [string, RegExp][] = [
    [
      "a,b,c\nd,e",
      /--token-auth-file .*line 2: must have at least 3 columns \(token, user name, user uid\), found 2/,
    ],
    ['a,b,c\n\nd,"e"f,g', /line 3: a " must enclose the whole field/],
  ];
  for (const [text, message] of cases) {
    const flags = parse(`--token-auth-file=${await fileOf(t, text)}`);
    await t.throwsAsync(readAuthenticationSettings(flags, sources), { code: "BAD_FLAGS", message });
  }
  const missing = readAuthenticationSettings(parse("--token-auth-file=/none"), sources);
  await t.throwsAsync(missing, { message: /--token-auth-file \/none can't be read: ENOENT/ });
  const refused = (message: RegExp, ...args: string[]) =>
    t.throws(() => serviceAccountIssuerOf(parse(...args)), { code: "BAD_FLAGS", message });
  refused(/given twice/, "--service-account-issuer=a", "--service-account-issuer=a");
  refused(/no URL/, "--service-account-issuer=a b:c");
  refused(/https URL/, "--service-account-jwks-uri=http://a");
  refused(/between 1 hour and 2\^32 seconds/, "--service-account-max-token-expiration=10m");
  refused(/after the @/, "--service-account-signing-endpoint=@a/b");
  const uid = readAuthenticationSettings(parse("--requestheader-uid-headers=X-Uid"), sources);
  await t.throwsAsync(uid, { message: /needs X-Remote-Uid/ });
});

test("anonymous users are rejected where everything is allowed", async (t) => {
  const warnings: string[] = [];
  const sources = { ownProxy: undefined, warn: (text: string) => warnings.push(text) };
  const anonymousIn = async (allowsEverything: boolean, ...args: string[]) =>
    (await readAuthenticationSettings(parse(...args), { ...sources, allowsEverything })).anonymous;
  t.is(await anonymousIn(false), undefined);
  t.deepEqual(await anonymousIn(false, "--anonymous-auth=false"), { enabled: false, paths: [] });
  t.deepEqual(warnings, []);
  t.deepEqual(await anonymousIn(true), { enabled: false, paths: [] });
  t.regex(warnings.join(), /AlwaysAllow/);
});

test("the first issuer signs, and all are accepted", (t) => {
  const issuer = serviceAccountIssuerOf(
    parse(...["a,b", "https://c"].map((name) => `--service-account-issuer=${name}`)),
  );
  t.is(issuer.issuer, "a,b");
  t.deepEqual(issuer.otherIssuers, ["https://c"]);
  t.is(serviceAccountIssuerOf(parse()).issuer, "https://kubernetes.default.svc");
});
