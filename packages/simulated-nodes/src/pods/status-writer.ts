/** Writes a pod's status: one write at a time, always the newest state, retried until it is accepted. */
import { setTimeout as delay } from "node:timers/promises";
import { type Log, messageOf } from "@quorate/base";
import { type ApiClient, ApiError, STRATEGIC_PATCH } from "@quorate/client";
import { type JsonObject, jsonEqual, type KubernetesObject, stringIn } from "@quorate/object";

const PAUSE_MS = 1_000;

/** Whose status it is, and how it is made. */
export interface StatusWriterOptions {
  readonly api: ApiClient;
  readonly log: Log;
  /** Of the pod. */
  readonly path: string;
  readonly uid: string;
  /** `lastWritten`: what was written last. */
  readonly status: (lastWritten: JsonObject | undefined) => JsonObject;
}

/** Writes on request, and only if the status has changed. */
export class StatusWriter {
  readonly #options: StatusWriterOptions;
  #written: JsonObject | undefined;
  #writtenRevision = 0;
  #isDue = false;
  #turn: Promise<void> | undefined;
  #isStopped = false;

  constructor(options: StatusWriterOptions) {
    this.#options = options;
  }

  /** Requests a write; resolves when the status is written or the pod is gone. */
  write(): Promise<void> {
    this.#isDue = true;
    // Simultaneous changes share one write.
    this.#turn ??= new Promise<void>((resolve) => setImmediate(resolve))
      .then(() => this.#run())
      .finally(() => {
        this.#turn = undefined;
      });
    return this.#turn;
  }

  /** A reset or a restore can put a started pod back to Pending; the next write then repeats its status. */
  observe({ metadata, status }: KubernetesObject): void {
    const isNewer = Number(metadata.resourceVersion) > this.#writtenRevision;
    if (
      isNewer &&
      stringIn(status, "phase") === "Pending" &&
      stringIn(this.#written, "phase") !== "Pending"
    ) {
      this.#written = undefined;
    }
  }

  /** Stops writing. */
  stop(): void {
    this.#isStopped = true;
  }

  async #run(): Promise<void> {
    const { api, path, uid, status, log } = this.#options;
    while (this.#isDue && !this.#isStopped) {
      this.#isDue = false;
      const body = { metadata: { uid }, status: status(this.#written) };
      if (jsonEqual(body.status, this.#written)) continue;
      try {
        const { metadata } = await api.call("PATCH", `${path}/status`, body, STRATEGIC_PATCH);
        this.#written = body.status;
        this.#writtenRevision = Number(metadata.resourceVersion);
      } catch (error) {
        // The pod was deleted, or replaced by one with the same name.
        if (error instanceof ApiError && (error.code === 404 || error.code === 409)) return;
        log("debug", "a pod's status is not written yet", { path, why: messageOf(error) });
        this.#isDue = true;
        await delay(PAUSE_MS, undefined, { ref: false });
      }
    }
  }
}
