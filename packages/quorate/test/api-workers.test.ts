import { once } from "node:events";
import { access, mkdtemp, readFile, rename, rm, writeFile } from "node:fs/promises";
import { type ClientHttp2Session, connect } from "node:http2";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { freePorts } from "@quorate/base/free-ports";
import { shareOut } from "@quorate/server/share-out";
import test, { type ExecutionContext } from "ava";
import { FROM_SOURCES, type RunningCommand, runCommand, untilLine } from "./support/run-command.ts";

const MAPS = "/api/v1/namespaces/default/configmaps";
const SECRETS = "/api/v1/namespaces/default/secrets";
const CONNECTIONS_MAX = 50;

/** The files that are reloaded, by flag; `name` tells their versions apart. */
function configurations(name: string): Record<string, object> {
  const apiVersion = "apiserver.config.k8s.io/v1";
  const keys = [{ name, secret: Buffer.alloc(32, name).toString("base64") }];
  return {
    "encryption-provider-config": {
      apiVersion,
      kind: "EncryptionConfiguration",
      resources: [{ resources: ["secrets"], providers: [{ aesgcm: { keys } }] }],
    },
    "authorization-config": {
      apiVersion,
      kind: "AuthorizationConfiguration",
      authorizers: [{ type: "RBAC", name: "rbac" }],
    },
    "authentication-config": { apiVersion, kind: "AuthenticationConfiguration", jwt: [] },
  };
}

const RELOADED = Object.keys(configurations("-"));

interface Answer {
  readonly status: number;
  readonly text: string;
}

/** A member that serves by two workers. */
class Member {
  readonly folder: string;
  readonly #port: number;
  readonly #peerPort: number;
  #command: RunningCommand | undefined;

  constructor(folder: string, [port, peerPort]: readonly number[]) {
    this.folder = folder;
    this.#port = port!;
    this.#peerPort = peerPort!;
  }

  /** It ends with `t` at the latest. */
  async start(t: { teardown(run: () => unknown): void }): Promise<RunningCommand> {
    const flags = {
      ...Object.fromEntries(RELOADED.map((flag) => [flag, join(this.folder, flag)])),
      "encryption-provider-config-automatic-reload": true,
      "data-dir": this.folder,
      "bind-address": "127.0.0.1",
      "secure-port": this.#port,
      "listen-peer-urls": `https://127.0.0.1:${this.#peerPort}`,
      "api-workers": 2,
    };
    const args = Object.entries(flags).map(([name, value]) => `--${name}=${value}`);
    this.#command = await untilLine(t, ["serve", ...args], /ready to serve requests/, FROM_SOURCES);
    return this.#command;
  }

  /** Replaces the reloaded files by a version of them, or by invalid ones. */
  async configure(name: string | undefined): Promise<void> {
    for (const [flag, content] of Object.entries(configurations(name ?? "-"))) {
      const path = join(this.folder, flag);
      await writeFile(`${path}.new`, name ? `# ${name}\n${JSON.stringify(content)}` : "{");
      await rename(`${path}.new`, path);
    }
  }

  /** Resolves once both workers have reloaded each file. */
  async untilReloaded(): Promise<void> {
    const isReload = (line: string) => /"worker":.*the changed file is in use/.test(line);
    while (this.#command!.lines.filter(isReload).length < 2 * RELOADED.length) await delay(5);
  }

  /** Ends its process as a power cut would; resolves once all that it started have ended too. */
  async kill(): Promise<void> {
    process.kill(this.#command!.pid, "SIGKILL");
    // Resolves when nobody holds its output any more.
    await this.#command!.stop();
  }

  /** Of a worker, as of its last start. */
  pidOf(worker: number): number {
    const said = this.#command!.lines.findLast((line) => line.includes(`"worker":${worker},"workerPid"`))!;
    return Number(/"workerPid":(\d+)/.exec(said)![1]);
  }

  async connected(t: ExecutionContext): Promise<ClientHttp2Session> {
    const pem = (name: string) => readFile(join(this.folder, "pki", name), "utf8");
    const [ca, cert, key] = await Promise.all(["ca.crt", "admin.crt", "admin.key"].map(pem));
    const session = connect(`https://127.0.0.1:${this.#port}`, { ca: ca!, cert: cert!, key: key! });
    session.on("error", () => {});
    t.teardown(() => session.destroy());
    return session;
  }

  /** A connection to each of the workers, in their order. */
  async connectedToEach(t: ExecutionContext): Promise<[ClientHttp2Session, ClientHttp2Session]> {
    const found: (ClientHttp2Session | undefined)[] = [undefined, undefined];
    for (let tried = 0; !(found[0] && found[1]); tried++) {
      if (tried > CONNECTIONS_MAX) throw new Error("all connections go to one worker");
      const session = await this.connected(t);
      found[(await workerOf(session)) - 1] ??= session;
    }
    return [found[0]!, found[1]!];
  }
}

function call(session: ClientHttp2Session, method: string, path: string, body?: unknown): Promise<Answer> {
  return new Promise((resolve, reject) => {
    const type = body === undefined ? {} : { "content-type": "application/json" };
    const stream = session.request({ ":method": method, ":path": path, ...type });
    let status = 0;
    const chunks: Buffer[] = [];
    stream.on("response", (headers) => {
      status = headers[":status"]!;
    });
    stream.on("data", (chunk: Buffer) => chunks.push(chunk));
    stream.on("end", () => resolve({ status, text: Buffer.concat(chunks).toString() }));
    stream.on("error", reject);
    stream.on("close", () => reject(new Error("the stream was closed")));
    stream.end(body === undefined ? undefined : JSON.stringify(body));
  });
}

/** A metric by worker: those of 1 and 2. */
async function byWorker(session: ClientHttp2Session, name: string): Promise<number[]> {
  const { text } = await call(session, "GET", "/metrics");
  return [1, 2].map((worker) =>
    Number(new RegExp(`^${name}{worker="${worker}"} (.*)$`, "m").exec(text)?.[1]),
  );
}

/** Which worker has the connection: the one that counts what is asked for on it. */
async function workerOf(session: ClientHttp2Session): Promise<number> {
  const requests = "quorate_api_worker_requests_total";
  const before = await byWorker(session, requests);
  for (let i = 0; i < 5; i++) await call(session, "GET", "/version");
  const after = await byWorker(session, requests);
  return after[0]! - before[0]! >= 5 ? 1 : 2;
}

/** Names of objects as a watch of the connection tells them. */
function watched(session: ClientHttp2Session): {
  readonly ready: Promise<unknown>;
  until(name: string): Promise<void>;
} {
  const stream = session.request({ ":path": `${MAPS}?watch=true` });
  const names = new Set<string>();
  let text = "";
  stream.on("data", (chunk: Buffer) => {
    text += chunk;
    const lines = text.split("\n");
    text = lines.pop()!;
    for (const line of lines)
      names.add((JSON.parse(line) as { object: { metadata: { name: string } } }).object.metadata.name);
  });
  stream.on("error", () => {});
  return {
    ready: once(stream, "response"),
    until: async (name) => {
      while (!names.has(name)) await once(stream, "data");
    },
  };
}

function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch {
    return false;
  }
}

const map = (name: string) => ({ metadata: { name }, data: { key: "value" } });
const ends: (() => unknown)[] = [];
/** Beyond one test. */
const lifetime = { teardown: (run: () => unknown) => ends.push(run) };
let member: Member;

test.before(async () => {
  const folder = await mkdtemp(join(tmpdir(), "quorate-workers-"));
  lifetime.teardown(() => rm(folder, { recursive: true, force: true }));
  member = new Member(folder, await freePorts(2));
  await member.configure("first");
  await member.start(lifetime);
  // Here, so that the wait for the reload passes during other tests.
  await member.configure("second");
});

test.after.always(async () => {
  for (const end of ends.reverse()) await end();
});

test.serial("what is written through one worker is read and watched through the other at once", async (t) => {
  const sessions = await member.connectedToEach(t);
  const watches = sessions.map(watched);
  await Promise.all(watches.map(({ ready }) => ready));
  for (let i = 0; i < 20; i++) {
    const [writer, reader] = i % 2 === 0 ? sessions : sessions.toReversed();
    const name = `written-${i}`;
    t.is((await call(writer!, "POST", MAPS, map(name))).status, 201);
    t.is((await call(reader!, "GET", `${MAPS}/${name}`)).status, 200);
    t.true((await call(reader!, "GET", MAPS)).text.includes(name));
    t.is((await call(reader!, "POST", MAPS, map(name))).status, 409);
  }
  await Promise.all(watches.map((watch) => watch.until("written-19")));
});

test.serial("metrics are those of all workers, and every worker is ready", async (t) => {
  for (const session of await member.connectedToEach(t)) {
    const { text } = await call(session, "GET", "/metrics");
    t.regex(
      text,
      /^apiserver_request_total\{[^}]*resource="configmaps"[^}]*code="201"[^}]*\} 20$|^apiserver_request_total\{[^}]*code="201"[^}]*resource="configmaps"[^}]*\} 20$/m,
    );
    t.regex(text, /^etcd_server_is_leader 1$/m);
    t.deepEqual(await byWorker(session, "quorate_api_worker_up"), [1, 1]);
    t.is((await call(session, "GET", "/readyz")).status, 200);
  }
});

test.serial(
  "what the member has once is counted once; a reset and the SLIs are of all workers",
  async (t) => {
    const [one, two] = await member.connectedToEach(t);
    const { text } = await call(one, "GET", "/metrics");
    const stored = JSON.parse((await call(two, "GET", "/api/v1/configmaps")).text).items.length;
    for (const line of [
      /^kubernetes_build_info\{.*\} 1$/m,
      new RegExp(`^apiserver_resource_objects\\{group="",resource="configmaps"\\} ${stored}$`, "m"),
      new RegExp(
        `^apiserver_storage_events_received_total\\{group="",resource="configmaps"\\} ${stored}$`,
        "m",
      ),
      /^apiserver_storage_size_bytes\{storage_cluster_id="etcd-0"\} [1-9]/m,
      /^workqueue_adds_total\{name="root-ca-certificate-publisher-controller"\} [1-9]/m,
      /^etcd_request_duration_seconds_count\{operation="create",group="",resource="configmaps"\} [1-9]/m,
    ]) {
      t.regex(text, line);
    }
    for (const path of ["/metrics", "/metrics/slis"]) t.is((await call(one, "DELETE", path)).status, 200);
    t.notRegex((await call(two, "GET", "/metrics")).text, /^apiserver_request_total.*code="201"/m);
    for (const session of [one, two]) await call(session, "GET", "/livez");
    const slis = (await call(one, "GET", "/metrics/slis")).text;
    t.regex(slis, /^kubernetes_healthchecks_total\{name="ping",type="livez",status="success"\} 2$/m);
    t.regex(slis, /^kubernetes_healthcheck\{name="ping",type="livez"\} 1$/m);
    t.is((await call(two, "PUT", "/debug/flags/v", 2)).status, 200);
  },
);

test.serial("priority levels have the seats of one process, and are looked into as one", async (t) => {
  const [session] = await member.connectedToEach(t);
  const { text } = await call(session, "GET", "/metrics");
  t.regex(text, /^apiserver_flowcontrol_nominal_limit_seats\{priority_level="workload-low"\} 245$/m);
  t.regex(text, /^apiserver_flowcontrol_nominal_limit_seats\{priority_level="catch-all"\} 13$/m);
  const dump = await call(session, "GET", "/debug/api_priority_and_fairness/dump_priority_levels");
  t.is(dump.text.match(/^exempt, /gm)?.length, 1);
  const state = await call(session, "GET", "/debug/api_priority_and_fairness/state");
  t.is((JSON.parse(state.text) as unknown[]).length, 2);
});

test.serial("where the time of requests went is told of all workers by any", async (t) => {
  const sessions = await member.connectedToEach(t);
  for (const [index, session] of sessions.entries()) {
    const headers = { ":path": MAPS, "audit-id": `why-${index}`, "x-quorate-why": "1" };
    const stream = session.request(headers);
    stream.resume();
    await once(stream, "end");
  }
  for (const session of sessions) {
    const { text } = await call(session, "GET", "/debug/slow_requests");
    t.true(text.includes('"why-0"') && text.includes('"why-1"'));
  }
});

test.serial("a worker that dies breaks its own connections only, and comes back", async (t) => {
  await member.untilReloaded();
  // For the next test: the new worker can't catch up by a reload of its own.
  await member.configure(undefined);
  const [broken, kept] = await member.connectedToEach(t);
  const watch = watched(kept);
  await watch.ready;
  const closed = once(broken, "close");
  process.kill(member.pidOf(1), "SIGKILL");
  await closed;
  t.is((await call(kept, "POST", MAPS, map("after-the-death"))).status, 201);
  await watch.until("after-the-death");
  while ((await byWorker(kept, "quorate_api_worker_up"))[0] === 0) await call(kept, "GET", "/version");
  t.deepEqual(await byWorker(kept, "quorate_api_worker_restarts_total"), [1, 0]);
  const [back] = await member.connectedToEach(t);
  t.is((await call(back, "GET", `${MAPS}/after-the-death`)).status, 200);
  t.is((await call(back, "GET", "/readyz")).status, 200);
});

test.serial("a restarted worker has the configuration files that were last reloaded", async (t) => {
  const [restarted, other] = await member.connectedToEach(t);
  t.is((await call(restarted, "POST", SECRETS, { metadata: { name: "key" } })).status, 201);
  t.is((await call(other, "GET", `${SECRETS}/key`)).status, 200);
  const { text } = await call(other, "GET", "/metrics");
  t.deepEqual(text.match(/(?<=^apiserver_)[a-z]+(?=_config_controller_last_config_info)/gm)?.sort(), [
    "authentication",
    "authorization",
    "encryption",
  ]);
});

test.serial("workers end with their member, whose next start minds nothing that was left", async (t) => {
  await member.kill();
  await member.configure("second");
  const command = await member.start(lifetime);
  const session = await member.connected(t);
  t.is((await call(session, "GET", `${MAPS}/after-the-death`)).status, 200);
  const stopped = command.stop();
  const goneAway = once(session, "goaway");
  await goneAway;
  t.is(await stopped, 0);
  t.deepEqual(
    [1, 2].map((worker) => isAlive(member.pidOf(worker))),
    [false, false],
  );
  await t.throwsAsync(access(join(member.folder, "api.sock")), { code: "ENOENT" });
});

test("limits of requests in flight are shared out, and no worker is left without", (t) => {
  const limits = { readingInFlightMax: 401, mutatingInFlightMax: 1, isFair: false, requestBytesMax: 800 };
  const parts = [0, 1, 2, 3].map((index) => shareOut(limits, { index, count: 4 }));
  t.deepEqual(
    parts.map(({ readingInFlightMax }) => readingInFlightMax),
    [101, 100, 100, 100],
  );
  t.true(parts.every(({ mutatingInFlightMax }) => mutatingInFlightMax === 1));
  t.is(parts[1]!.requestBytesMax, 200);
  // Priority levels part their own seats.
  t.like(shareOut(undefined, { index: 1, count: 2 }), {
    readingInFlightMax: 400,
    mutatingInFlightMax: 200,
    seatPart: { index: 1, count: 2 },
  });
});

test("a number of workers that can't be is rejected", async (t) => {
  const { code, stderr } = await runCommand(["serve", "--api-workers", "0"]);
  t.is(code, 2);
  t.regex(stderr, /--api-workers.*1/);
});
