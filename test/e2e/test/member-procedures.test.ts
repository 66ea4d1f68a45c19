import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { get } from "node:https";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { connect } from "node:tls";
import { freeBasePort } from "@quorate/base/free-ports";
import test from "ava";
import { commandsOf, IS_LONG, Terminal } from "./support/procedure.ts";

/** With the data directory in the test's folder. */
async function procedure(heading: string): Promise<string[]> {
  return (await commandsOf("operations.md", heading)).map((line) => line.replace("/var/lib/quorate", "m1"));
}

const says = (text: string) => (line: string) => line.includes(text);

/** A verified request on a new connection; the body, or why it failed. */
function fetchText(port: number, path: string, tls: object): Promise<string> {
  return new Promise((resolve) => {
    get({ host: "127.0.0.1", port, path, agent: false, ...tls }, async (response) =>
      resolve(`${response.statusCode} ${Buffer.concat(await response.toArray())}`),
    ).on("error", (error) => resolve(error.message));
  });
}

test("the procedures join a member and an arbiter, and rotate the CAs under requests", async (t) => {
  const base = await freeBasePort(7);
  const peer = (n: number) => `--listen-peer-urls https://127.0.0.1:${base + 3 + n}`;
  const here = (n: number) => `--bind-address 127.0.0.1 --secure-port ${base + n} ${peer(n)}`;
  const terminal = await Terminal.open(t);
  const printed = async (line: string) => (await terminal.run(line)).stdout.trim();
  const rejected = (line: string, message: RegExp) => t.throwsAsync(terminal.run(line), { message });

  const [serve, invite] = await procedure("Join a member");
  const etcd = `--listen-client-urls https://127.0.0.1:${base + 6} --trusted-ca-file m1/pki/ca.crt`;
  const first = terminal.start(`${serve} ${here(0)} ${etcd} --service-cluster-ip-range 10.9.0.0/24`);
  await first.until(says("ready to serve"));
  // The etcd port trusts the users' CA here, and ignores revocations.
  await rejected(
    "quorate user revoke jane --kubeconfig m1/kubeconfig",
    /Enforced by \S+\nWarning: the etcd port.*\n$/,
  );
  const joinLine = await printed(invite!);
  if (IS_LONG) {
    await rejected(`${joinLine} ${here(1)}`, /runs with --service-cluster-ip-range.*stays valid/);
    const joining = terminal.start(`${joinLine} ${here(1)} --service-cluster-ip-range 10.9.0.0/24`);
    await first.until(says("has joined as a learner"));
    await joining.end("SIGKILL");
  }
  const second = terminal.start(`${joinLine} ${here(1)} --service-cluster-ip-range 10.9.0.0/24`);
  await second.until(says("ready to serve"));
  // The cluster takes one learner at a time.
  await second.until(says("votes from now on"));

  const [inviteArbiter, list] = await procedure("Two machines and an arbiter");
  const arbiterLine = `${await printed(inviteArbiter!)} ${peer(2)}`;
  if (IS_LONG) {
    const expired = await printed(`${inviteArbiter} --ttl 1ms`);
    await rejected(`${expired} ${peer(2)}`, /token expired/);
    await rejected(
      arbiterLine.replace(/[0-9a-f]{64}/, "0".repeat(64)),
      /not the one that the join token pins/,
    );
  }
  await rejected(arbiterLine.replace(/\.[0-9a-f]{32}\./, `.${"0".repeat(32)}.`), /token is wrong/);
  await rejected(`${joinLine} --arbiter --data-dir other ${peer(2)}`, /already used, for member m2/);
  const arbiter = terminal.start(arbiterLine);
  await arbiter.until(says("votes from now on"));
  t.regex(await printed(list!), /arbiter +started +voter \(arbiter\)/);
  if (IS_LONG) await rejected("quorate member move-leader arbiter --data-dir m1", /is an arbiter/);

  // A session of the join protocol, which needs no certificate, does not open the peer port when resumed.
  const anonymous = { host: "127.0.0.1", port: base + 3, rejectUnauthorized: false };
  const opened = connect({ ...anonymous, servername: "join.quorate.invalid" }).resume();
  const [session] = await once(opened, "session");
  opened.destroy();
  connect({ ...anonymous, session })
    .on("error", () => {})
    .resume();
  await first.until((line) => /a peer connection from \S+ was rejected/.test(line));

  const credentials = async () => {
    const read = (name: string) => readFile(join(terminal.folder, "m1/pki", name), "utf8");
    return { ca: await read("ca.crt"), cert: await read("admin.crt"), key: await read("admin.key") };
  };
  const old = await credentials();
  const path = "/api/v1/namespaces/default/configmaps/kube-root-ca.crt";
  const published = async (tls: object) =>
    JSON.parse((await fetchText(base + 1, path, tls)).slice(4)).data["ca.crt"] as string;
  for (const phase of await procedure("Rotate the CAs")) {
    // As the procedure says, the client takes the new files between the phases.
    const tls = await credentials();
    let isRunning = true;
    const running = terminal.run(phase).finally(() => (isRunning = false));
    for (let turn = 0; isRunning; turn++) {
      t.regex(await fetchText(base + (turn % 2), path, tls), /^200 /, phase);
      await pause(200);
    }
    await running;
    if (IS_LONG && phase.includes(" start "))
      await rejected(phase.replace("start", "finish"), /rotate-ca switch" first/);
  }
  const renewed = await credentials();
  t.false(renewed.ca.includes(old.ca));
  t.regex(await fetchText(base + 1, path, { ...old, ca: renewed.ca }), /^401 /);
  while ((await published(renewed)) !== renewed.ca) await pause(50);

  await Promise.all([first.end("SIGKILL"), second.end("SIGKILL")]);
  if (!IS_LONG) return void (await arbiter.end("SIGKILL"));

  // A restart needs no token, and new peer connections use the new CA.
  const again = `quorate serve --data-dir m2.quorate --secure-port ${base + 1} --bind-address 127.0.0.1`;
  const alone = terminal.start(`${again} --service-cluster-ip-range 10.9.0.0/24`);
  await alone.until(says("ready to serve"));
  await alone.until(says('"m2 leads"'));
  t.is(await published(renewed), renewed.ca);
  await Promise.all([alone.end("SIGKILL"), arbiter.end("SIGKILL")]);
});
