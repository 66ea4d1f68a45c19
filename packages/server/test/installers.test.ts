/**
 * The API server starts with the command lines that installers write; a store in memory stands for etcd.
 * Their command lines of etcd are validated, and with TEST_ALL=1 a store is started with each.
 */
import { spawn } from "node:child_process";
import { generateKeyPairSync } from "node:crypto";
import { once } from "node:events";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { SystemClock } from "@quorate/base";
import { freePorts } from "@quorate/base/free-ports";
import { issueCa, issueCertificate } from "@quorate/cluster-pki/ca";
import { LocalKv } from "@quorate/mvcc";
import { ETCD_FLAGS, openExternalEtcd } from "@quorate/store-server/external-etcd";
import { checkStoreSettings } from "@quorate/store-server/store-settings";
import test from "ava";
import { Command } from "commander";
import { checkApiserverFlags } from "../src/flags/apiserver-flags.ts";
import { completeFlags } from "../src/flags/complete-flags.ts";
import { addServeFlags, type ServeFlags } from "../src/flags/serve-flags.ts";
import { readCredentials, serveMemberApi } from "../src/member/member-api.ts";
import { openLog } from "../src/member/member-log.ts";
import {
  CONFIGURATION_FILES,
  ETCD_COMMAND_LINES,
  ETCD_FILES,
  INSTALLER_COMMAND_LINES,
} from "./support/installer-command-lines.ts";

const folder = await mkdtemp(join(tmpdir(), "quorate-installers-"));
const ports = await freePorts(4);
// The server's timers alone do not keep a process alive.
const keepAlive = setInterval(() => {}, 1_000);
test.after.always(() => clearInterval(keepAlive));
test.after.always(() => rm(folder, { recursive: true, force: true }));

function expand(text: string): string {
  const names = ["$CLIENT", "$PEER", "$METRICS", "$HTTP"];
  return text
    .replace(/\$(CLIENT|PEER|METRICS|HTTP)/g, (name) => `127.0.0.1:${ports[names.indexOf(name)]}`)
    .replaceAll("$D", folder.replaceAll("\\", "/"));
}

test.before(async () => {
  const [ca, proxyCa] = [await issueCa("ca"), await issueCa("front-proxy-ca")];
  const leaf = await issueCertificate(ca, {
    commonName: "leaf",
    hosts: ["127.0.0.1"],
    usages: ["serverAuth", "clientAuth"],
  });
  const { publicKey, privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
  const jwt = generateKeyPairSync("rsa", { modulusLength: 2048 });
  const files = {
    ...CONFIGURATION_FILES,
    ...ETCD_FILES,
    "jwt.pub": jwt.publicKey.export({ type: "spki", format: "pem" }),
    "jwt.key": jwt.privateKey.export({ type: "pkcs1", format: "pem" }),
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
    await writeFile(join(folder, name), expand(text));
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

const RUN_STORE = `import("${import.meta.resolve("@quorate/store-server/run-store")}")
  .then(({ runStore }) => runStore(process.argv.slice(1)))`;

for (const [installer, line] of Object.entries(ETCD_COMMAND_LINES)) {
  const args = line.map(expand);

  test.serial(`the etcd command line of ${installer} is valid`, async (t) => {
    await t.notThrowsAsync(checkStoreSettings(args, {}, folder));
  });

  (process.env.TEST_ALL ? test.serial : test.skip)(
    `the etcd command line of ${installer} starts`,
    async (t) => {
      await rm(join(folder, "etcd"), { recursive: true, force: true });
      const child = spawn(process.execPath, ["--eval", RUN_STORE, "--", ...args]);
      const exited = once(child, "exit");
      t.teardown(async () => void (child.kill() && (await exited)));
      let last = "";
      for await (last of createInterface(child.stderr)) if (last.includes("ready to serve")) break;
      t.regex(last, /ready to serve client requests/);
      const [caFile, certFile, keyFile] = ["ca.crt", "leaf.crt", "leaf.key"].map((name) =>
        join(folder, name),
      );
      const servers = [expand("https://$CLIENT")];
      const kv = await openExternalEtcd({ servers, caFile, certFile, keyFile }, ETCD_FLAGS);
      t.teardown(() => kv.close());
      t.is((await kv.put({ key: Buffer.from("a"), value: Buffer.from("b") })).header.revision, 2);
    },
  );
}
