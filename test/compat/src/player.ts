/** Sends the steps of a case file to a server, one after the other. */
import { Agent, request } from "node:https";
import { setTimeout as delay } from "node:timers/promises";
import { messageOf } from "@quorate/base";
import type { JsonObject } from "@quorate/object";
import { decodeProtobuf, encodeProtobuf, isProtobuf, parseApiVersion } from "@quorate/schema";
import { changed, valueAt } from "./changes.ts";
import { type Fields, isFields, parseExact, stringifyExact } from "./exact-json.ts";
import { type Outcome, outcomeOf, type Response } from "./outcome.ts";
import type { Server } from "./profile.ts";
import { SCHEMA } from "./script.ts";
import type { Step } from "./step.ts";

const PROTOBUF = "application/vnd.kubernetes.protobuf";
const REQUEST_LIMIT_MS = 60_000;
const UNTIL_LIMIT_MS = 10_000;

function decode(bytes: Buffer): unknown {
  if (isProtobuf(bytes)) return decodeProtobuf(SCHEMA, bytes);
  const text = bytes.toString();
  try {
    return parseExact(text);
  } catch {
    return text;
  }
}

function isReached({ until }: Step, { code, body }: Response): boolean {
  if (typeof until === "number") return code === until;
  return Object.entries(until ?? {}).every(([path, value]) => valueAt(body, path) === value);
}

/** One connection to one server. */
export class Player {
  readonly #port: number;
  readonly #agent: Agent;
  readonly #pauses: boolean;
  /** By `id`. */
  readonly #responses = new Map<string, unknown>();
  /** The last object that was read, until the next write. */
  #read: { path: string; object: unknown } | undefined;

  /** `pauses`: whether the server has informers that lag behind its writes. */
  constructor({ port, credentials }: Server, pauses: boolean) {
    this.#port = port;
    this.#agent = new Agent({ ...credentials, keepAlive: true });
    this.#pauses = pauses;
  }

  /** The outcome of each step. */
  async play(steps: readonly Step[]): Promise<Outcome[]> {
    const outcomes: Outcome[] = [];
    for (const step of steps) {
      const response = await this.#run(step).catch((error) => {
        throw new Error(`${step.title}: ${messageOf(error)}`, { cause: error });
      });
      if (step.id) this.#responses.set(step.id, response.body);
      outcomes.push(step.quiet && response.code < 300 ? { code: 200 } : outcomeOf(step, response));
    }
    return outcomes;
  }

  close(): void {
    this.#agent.destroy();
  }

  async #run(step: Step): Promise<Response> {
    if (step.method === "REMOVE") return this.#remove(step.path);
    if (step.method === "PAUSE") {
      if (this.#pauses) await delay(step.pauseMs);
      return { code: 200, warnings: [], body: "" };
    }
    const limit = performance.now() + UNTIL_LIMIT_MS;
    for (let pauseMs = 2; ; pauseMs = Math.min(2 * pauseMs, 100)) {
      const response = await this.#send(step);
      const isStale = step.changes && /object has been modified/.test(`${valueAt(response.body, "message")}`);
      // A controller of the server has written in between.
      const isRetried = isStale && pauseMs < 16 && !("metadata.resourceVersion" in step.changes!);
      if ((!isRetried && isReached(step, response)) || performance.now() > limit) return response;
      this.#read = undefined;
      await delay(pauseMs);
    }
  }

  async #remove(path: string): Promise<Response> {
    const send = (method: string, more: Partial<Step> = {}) =>
      this.#run({ title: "", method, path, ...more });
    const { code, body } = await send("DELETE", { query: "gracePeriodSeconds=0" });
    const left = code === 404 || valueAt(body, "kind") === "Status" ? undefined : await send("GET");
    if (left?.code === 200) {
      const kind = valueAt(left.body, "kind");
      const finalizers = (valueAt(left.body, "metadata.finalizers") ?? []) as string[];
      // The server's own finalizer of a CRD has to delete the custom resources.
      if (finalizers.some((name) => !name.startsWith("customresourcecleanup."))) {
        const patch = { metadata: { finalizers: null } };
        await send("PATCH", { body: patch, contentType: "application/merge-patch+json" });
      }
      if (kind === "Namespace") {
        await send("PUT", { path: `${path}/finalize`, object: path, changes: { "spec.finalizers": [] } });
        await send("DELETE");
      }
      const last = await send("GET", { until: 404 });
      if (last.code !== 404) return { code: 500, warnings: [], body: `${path} could not be removed` };
    }
    return { code: 200, warnings: [], body: "" };
  }

  async #stored(path: string): Promise<unknown> {
    if (this.#read?.path !== path) {
      this.#read = { path, object: (await this.#send({ title: "", method: "GET", path })).body };
    }
    return this.#read.object;
  }

  /** Replaces `{{path}}` and `{{id:path}}`; what names nothing stays. */
  async #fill(text: string, { object }: Step): Promise<string> {
    if (!text.includes("{{")) return text;
    const stored = object && (await this.#stored(object));
    return text.replace(/\{\{(?:(\w+):)?([\w.[\]]+)\}\}/g, (all, id: string | undefined, path: string) =>
      String(valueAt(id ? this.#responses.get(id) : stored, path) ?? all),
    );
  }

  async #encode(step: Step): Promise<{ bytes?: Buffer; type?: string }> {
    const body = step.changes ? changed(await this.#stored(step.object!), step.changes) : step.body;
    if (body === undefined) return {};
    const text = await this.#fill(typeof body === "string" ? body : stringifyExact(body), step);
    // A Status stands in for a stored object whose set-up has failed.
    const isObject = isFields(body) && body.kind !== undefined && body.kind !== "Status";
    if (!step.protobuf || step.contentType || !isObject) {
      return { bytes: Buffer.from(text), type: step.contentType ?? "application/json" };
    }
    const kind = { ...parseApiVersion(String(body.apiVersion))!, kind: String(body.kind) };
    return { bytes: encodeProtobuf(SCHEMA, kind, parseExact(text) as JsonObject), type: PROTOBUF };
  }

  async #send(step: Step): Promise<Response> {
    const { bytes, type } = await this.#encode(step);
    const target = await this.#fill(step.query ? `${step.path}?${step.query}` : step.path, step);
    if (step.method !== "GET" && !target.includes("dryRun=All")) this.#read = undefined;
    const headers: Fields = { accept: step.accept ?? (step.protobuf ? PROTOBUF : "application/json") };
    if (bytes) Object.assign(headers, { "content-type": type, "content-length": bytes.length });
    if (step.as) headers["impersonate-user"] = step.as;
    if (step.groups?.length) headers["impersonate-group"] = step.groups;
    const options = {
      ...{ host: "127.0.0.1", port: this.#port, agent: this.#agent, timeout: REQUEST_LIMIT_MS },
      method: step.method,
      path: target.replace(/[^!-~]+/g, encodeURIComponent),
      headers: { ...(headers as Record<string, string>), "user-agent": "compat", ...step.headers },
    };
    return new Promise((resolve) => {
      const fail = (error: Error) => resolve({ code: 0, warnings: [], body: error.message });
      const sent = request({ ...options, maxHeaderSize: 1 << 20 }, (response) => {
        const chunks: Buffer[] = [];
        response.on("data", (chunk: Buffer) => chunks.push(chunk)).on("error", fail);
        response.on("end", () => {
          const warnings = (response.headersDistinct["warning"] ?? []).map((one) =>
            one.replace(/^299 - /, ""),
          );
          resolve({ code: response.statusCode!, warnings, body: decode(Buffer.concat(chunks)) });
        });
      });
      sent.on("timeout", () => sent.destroy(new Error("timed out"))).on("error", fail);
      sent.end(bytes);
    });
  }
}
