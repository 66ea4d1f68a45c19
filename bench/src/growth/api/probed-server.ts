/** One member with the stall probe in it, and the clients that measure it. */
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { Agent, request } from "node:https";
import { connect, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pause } from "../../pause.ts";
import type { Target } from "../../target.ts";
import { startQuorate } from "../../targets/quorate-target.ts";
import type { Sample } from "../growth-case.ts";
import { bodyOf, type Call } from "./scenario.ts";

const PROBE = new URL("./stall-probe.ts", import.meta.url);
const LIVEZ: Call = { method: "GET", path: "/livez" };
const LIVEZ_PAUSE_MS = 10;
const RESPONSE_LIMIT_MS = 120_000;
/** Of a response, for error messages. */
const KEPT_BYTES = 600;

/** Plugins that are off by default and go through lists; none of them refuses an ordinary object. */
const PLUGINS = [
  "AlwaysPullImages",
  "ExtendedResourceToleration",
  "OwnerReferencesPermissionEnforcement",
  "PodNodeSelector",
  "PodTolerationRestriction",
];
const FLAGS = [
  `--enable-admission-plugins=${PLUGINS.join()}`,
  "--feature-gates=CBORServingAndStorage=true",
  "--etcd-compaction-interval=10s",
  // The ResourceQuota scenario requests more than its quota allows.
  "--controllers=*,-resourcequota-controller",
];

/** The status of a response and the start of its body. */
export interface Response {
  readonly status: number;
  readonly start: string;
}

/** Running until `stop`. */
export class ProbedServer {
  readonly #target: Target;
  readonly #folder: string;
  readonly #probe: Socket;
  readonly #admin: Agent;
  readonly #user: Agent;

  private constructor(target: Target, folder: string) {
    this.#target = target;
    this.#folder = folder;
    this.#probe = connect(join(folder, "probe")).on("error", () => this.#probe.destroy());
    this.#admin = new Agent({ keepAlive: true, ...target.credentials });
    this.#user = new Agent({ keepAlive: true, ...target.user });
  }

  static async start(): Promise<ProbedServer> {
    const folder = await mkdtemp(join(tmpdir(), "quorate-growth-"));
    const NODE_OPTIONS = `${process.env.NODE_OPTIONS ?? ""} --import=${PROBE.href}`;
    const environment = { NODE_OPTIONS, GROWTH_PROBE: join(folder, "probe") };
    try {
      return new ProbedServer(await startQuorate({ members: 1, extraArgs: FLAGS, environment }), folder);
    } catch (error) {
      await rm(folder, { recursive: true, force: true });
      throw error;
    }
  }

  async stop(): Promise<void> {
    for (const client of [this.#probe, this.#admin, this.#user]) client.destroy();
    await this.#target.stop();
    await rm(this.#folder, { recursive: true, force: true });
  }

  /** Resolves at the end of the response. With `meanwhile`, it is a watch, which ends behind those calls. */
  send(call: Call, meanwhile?: readonly Call[]): Promise<Response> {
    const body = bodyOf(call);
    const headers = { "content-type": "application/json", "content-length": body.length, ...call.headers };
    const agent = call.asUser ? this.#user : this.#admin;
    const options = { method: call.method, path: call.path, headers, agent, timeout: RESPONSE_LIMIT_MS };
    return new Promise((resolve, reject) => {
      const sent = request(this.#target.endpoints[0]!, { ...options, maxHeaderSize: 1 << 20 }, (response) => {
        let start = "";
        const end = () => resolve({ status: response.statusCode!, start });
        response.on("data", (chunk: Buffer) => {
          if (start.length < KEPT_BYTES) start += chunk.toString("utf8", 0, KEPT_BYTES);
        });
        response.on("end", end).on("error", reject);
        if (meanwhile)
          void this.#sendAll(meanwhile)
            .then(end, reject)
            .finally(() => sent.destroy());
      });
      sent.on("timeout", () => sent.destroy(new Error(`no response in ${RESPONSE_LIMIT_MS / 1000} s`)));
      sent.on("error", reject).end(body);
    });
  }

  /** Sends a call and, until its response has come, one `/livez` after the other. Rejects on a 5xx. */
  async measure(call: Call, meanwhile?: readonly Call[]): Promise<Omit<Sample, "items">> {
    const before = await this.#readProbe();
    let isDone = false;
    let waitMs = 0;
    const askLivez = async (): Promise<void> => {
      while (!isDone) {
        const startedAt = performance.now();
        await this.send(LIVEZ);
        waitMs = Math.max(waitMs, performance.now() - startedAt);
        await pause(LIVEZ_PAUSE_MS);
      }
    };
    const sent = this.send(call, meanwhile).finally(() => {
      isDone = true;
    });
    const [{ status, start }] = await Promise.all([sent, pause(1).then(askLivez)]);
    const after = await this.#readProbe();
    if (status >= 500) throw new Error(`${status} ${start}`);
    return { cpuMs: after.cpuMs - before.cpuMs, stallMs: after.stallMs, waitMs, outcome: String(status) };
  }

  async #sendAll(calls: readonly Call[]): Promise<void> {
    for (const call of calls) await this.send(call);
  }

  async #readProbe(): Promise<{ cpuMs: number; stallMs: number }> {
    if (this.#probe.destroyed) throw new Error("the server has ended");
    this.#probe.write("\n");
    const [data] = await once(this.#probe, "data", { signal: AbortSignal.timeout(RESPONSE_LIMIT_MS) });
    return JSON.parse(String(data));
  }
}
