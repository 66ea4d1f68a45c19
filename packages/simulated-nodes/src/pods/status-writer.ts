/** Writes a pod's status: one write at a time, always the newest state, retried until it is accepted. */
import { setTimeout as delay } from "node:timers/promises";
import { type Log, messageOf } from "@quorate/base";
import { type ApiClient, ApiError, STRATEGIC_PATCH } from "@quorate/client";
import {
  type JsonObject,
  jsonEqual,
  type KubernetesObject,
  objectIn,
  objectsIn,
  stringIn,
} from "@quorate/object";

const PAUSE_MS = 1_000;
const LISTS = ["initContainerStatuses", "containerStatuses"];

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
  /** The pod as the last write stored it; absent while the outcome of a write is unknown. */
  #stored: KubernetesObject | undefined;
  #isDue = false;
  /** Whether the stored status may differ from `#written`, and is to be put right. */
  #isOverwritten = false;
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

  /**
   * Like `write`, for a pod that a watch has delivered. kube-controller-manager marks the pods of a silent
   * node as not ready, and relies on the kubelet to undo that.
   */
  reconcile({ metadata }: KubernetesObject): Promise<void> {
    this.#isOverwritten ||= objectsIn(metadata, "managedFields").some(isMarkedNotReady);
    return this.write();
  }

  /**
   * Whether a reset or a restore has put earlier container statuses back: they are newer than the last write
   * and differ from it, yet no other client has written them.
   */
  isUndone({ metadata, status }: KubernetesObject): boolean {
    return (
      this.#stored !== undefined &&
      Number(metadata.resourceVersion) > Number(this.#stored.metadata.resourceVersion) &&
      !jsonEqual(progressOf(status), progressOf(this.#stored.status)) &&
      !objectsIn(metadata, "managedFields").some(isForeignStatus)
    );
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
      const wasOverwritten = this.#isOverwritten;
      if (!wasOverwritten && jsonEqual(body.status, this.#written)) continue;
      this.#isOverwritten = false;
      try {
        this.#stored = undefined;
        this.#stored = await api.call("PATCH", `${path}/status`, body, STRATEGIC_PATCH);
        this.#written = body.status;
      } catch (error) {
        // The pod was deleted, or replaced by one with the same name.
        if (error instanceof ApiError && (error.code === 404 || error.code === 409)) return;
        log("debug", "a pod's status is not written yet", { path, why: messageOf(error) });
        this.#isDue = true;
        this.#isOverwritten ||= wasOverwritten;
        await delay(PAUSE_MS, undefined, { ref: false });
      }
    }
  }
}

/** How far each container has come. */
function progressOf(status: unknown) {
  return LISTS.flatMap((list) =>
    objectsIn(status, list).map((one) => [
      Object.keys(objectIn(one, "state")),
      one["ready"],
      one["restartCount"],
    ]),
  );
}

/** The fields of the status that an entry of `managedFields` owns. */
function statusFieldsOf(entry: JsonObject): JsonObject {
  return objectIn(objectIn(entry, "fieldsV1"), "f:status");
}

/** Whether the entry says that a test has written container statuses by hand. */
function isForeignStatus(entry: JsonObject): boolean {
  const fields = statusFieldsOf(entry);
  return stringIn(entry, "manager") !== "kubelet" && LISTS.some((list) => `f:${list}` in fields);
}

/** Whether the entry says that the node lifecycle controller has set the Ready condition. */
function isMarkedNotReady(entry: JsonObject): boolean {
  const ready = objectIn(objectIn(statusFieldsOf(entry), "f:conditions"), 'k:{"type":"Ready"}');
  return stringIn(entry, "manager") === "kube-controller-manager" && "f:status" in ready;
}
