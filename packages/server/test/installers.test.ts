/** The API server starts with the command lines that installers write; a store in memory stands for etcd. */
import { generateKeyPairSync } from "node:crypto";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { SystemClock } from "@quorate/base";
import { freePorts } from "@quorate/base/free-ports";
import { issueCa, issueCertificate } from "@quorate/cluster-pki/ca";
import { LocalKv } from "@quorate/mvcc";
import test from "ava";
import { Command } from "commander";
import { checkApiserverFlags } from "../src/flags/apiserver-flags.ts";
import { completeFlags } from "../src/flags/complete-flags.ts";
import { addServeFlags, type ServeFlags } from "../src/flags/serve-flags.ts";
import { readCredentials, serveMemberApi } from "../src/member/member-api.ts";
import { openLog } from "../src/member/member-log.ts";
import { CONFIGURATION_FILES, INSTALLER_COMMAND_LINES } from "./support/installer-command-lines.ts";

const folder = await mkdtemp(join(tmpdir(), "quorate-installers-"));
// The server's timers alone do not keep a process alive.
const keepAlive = setInterval(() => {}, 1_000);
test.after.always(() => clearInterval(keepAlive));
test.after.always(() => rm(folder, { recursive: true, force: true }));

test.before(async () => {
  const [ca, proxyCa] = [await issueCa("ca"), await issueCa("front-proxy-ca")];
  const leaf = await issueCertificate(ca, {
    commonName: "leaf",
    hosts: ["127.0.0.1"],
    usages: ["serverAuth", "clientAuth"],
  });
  const { publicKey, privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
  const files = {
    ...CONFIGURATION_FILES,
    "ca.crt": ca.certificate,
    "front-proxy-ca.crt": proxyCa.certificate,
    "leaf.crt": leaf.certificate,
    "leaf.key": leaf.key,
    "sa.pub": publicKey.export({ type: "spki", format: "pem" }),
    "sa.key": privateKey.export({ type: "pkcs8", format: "pem" }),
    "tokens.csv": "token,health-check,health-check,\n",
  };
  for (const [name, content] of Object.entries(files)) {
    const text = typeof content === "string" ? content : JSON.stringify(content);
    await writeFile(join(folder, name), text.replaceAll("$D", folder.replaceAll("\\", "/")));
  }
});

for (const [installer, line] of Object.entries(INSTALLER_COMMAND_LINES)) {
  test.serial(`the command line of ${installer} starts`, async (t) => {
    const [port] = await freePorts(1);
    const args = [...line, "--bind-address=127.0.0.1", `--secure-port=${port}`, "--data-dir=$D/data"];
    const command = addServeFlags(new Command("serve")).allowExcessArguments(false).exitOverride();
    command.parse(
      args.map((one) => one.replaceAll("$D", folder)),
      { from: "user" },
    );
    checkApiserverFlags(command.opts());
    const options = { ...(await completeFlags(command.opts<ServeFlags>())), shutdownDelayMs: 0 };
    const kv = await LocalKv.open({ clock: new SystemClock() });
    const leadership = { isLeader: true, onChange: () => () => {} };
    const store = { kv, leadership, namespaceSettleMs: 0 };
    const api = await serveMemberApi(
      options,
      await readCredentials(options),
      openLog("error", installer),
      store,
    );
    await api.bootstrapped();
    t.is(api.server.port, port!);
    await api.stop();
    await kv.close();
  });
}
