/**
 * ImagePolicyWebhook: an external backend decides which images may run (imagepolicy.k8s.io ImageReview).
 * Responses are cached.
 */
import { setTimeout as pause } from "node:timers/promises";
import { BoundedCache, CodedError, type Log, messageOf } from "@quorate/base";
import {
  isTrueIn,
  type JsonObject,
  numberIn,
  objectIn,
  objectJson,
  stringIn,
  stringMapIn,
} from "@quorate/object";
import {
  type JsonShape,
  readReviewStatus,
  retryPauseMs,
  WebhookClient,
  type WebhookEndpoint,
} from "@quorate/webhook";
import type { AdmissionPlugin, AdmissionRequest, AdmissionTarget } from "../../admission.ts";
import { badConfiguration, requireFields } from "../../plugin-configuration.ts";
import { deny } from "../../rejection.ts";
import { containersOf } from "./pod-containers.ts";

/** The plugin's configuration. */
export interface ImagePolicy {
  /** Absolute, or beside the configuration. */
  readonly kubeConfigFile: string;
  readonly allowMs: number;
  readonly denyMs: number;
  readonly retryMs: number;
  /** `defaultAllow`: whether to fail open if the backend does not respond. */
  readonly isOpen: boolean;
}

const PLUGIN = "ImagePolicyWebhook";
const AUDIT = "imagepolicywebhook.image-policy.k8s.io/";
const KEPT_MAX = 1024;
const TIMEOUT_MS = 30_000;
const STATUS: JsonShape = { allowed: "boolean", reason: "string", auditAnnotations: { "*": "string" } };

/** Throws CodedError `BadAdmissionConfiguration`. */
export function readImagePolicy(given: JsonObject): ImagePolicy {
  requireFields(PLUGIN, given, ["imagePolicy"]);
  const policy = objectIn(given, "imagePolicy");
  const known = ["kubeConfigFile", "allowTTL", "denyTTL", "retryBackoff", "defaultAllow"];
  requireFields(PLUGIN, policy, known);
  const faults: string[] = [];
  /** -1 means zero, 0 for the default. */
  const time = (key: string, unitMs: number, fallbackMs: number, maxMs: number): number => {
    const value = numberIn(policy, key);
    if (value === -1) return 0;
    if (value === 0) return fallbackMs;
    if (value < 0 || value * unitMs > maxMs) {
      faults.push(`imagePolicy.${key}: valid value is between 1 and ${maxMs / unitMs}, got ${value}`);
    }
    return value * unitMs;
  };
  const read = {
    kubeConfigFile: stringIn(policy, "kubeConfigFile"),
    allowMs: time("allowTTL", 1_000, 300_000, 1_800_000),
    denyMs: time("denyTTL", 1_000, 30_000, 1_800_000),
    retryMs: time("retryBackoff", 1, 500, 300_000),
    isOpen: isTrueIn(policy, "defaultAllow"),
  };
  if (read.kubeConfigFile === "") faults.push("imagePolicy.kubeConfigFile names the server: it is required");
  if (faults.length > 0) throw badConfiguration(PLUGIN, faults);
  return read;
}

interface Verdict {
  readonly status: JsonObject;
  readonly until: number;
}

/** Checks the images of pods and of containers that are added to running ones. */
export class ImagePolicyWebhook implements AdmissionPlugin {
  readonly name = PLUGIN;
  readonly #policy: ImagePolicy;
  readonly #client: WebhookClient;
  readonly #log: Log;
  readonly #verdicts = new BoundedCache<string, Verdict>(KEPT_MAX);

  constructor(policy: ImagePolicy, endpoint: WebhookEndpoint, log: Log) {
    this.#policy = policy;
    this.#client = new WebhookClient(endpoint);
    this.#log = log;
  }

  concerns({ operation, resource, subresource }: AdmissionTarget): boolean {
    const isPod = resource.group === "" && resource.resource === "pods";
    const isWrite = operation === "CREATE" || operation === "UPDATE";
    return isPod && isWrite && (subresource === "" || subresource === "ephemeralcontainers");
  }

  async validate(request: AdmissionRequest): Promise<void> {
    const { object, namespace, subresource } = request;
    const lists =
      subresource === "" ? (["containers", "initContainers"] as const) : (["ephemeralContainers"] as const);
    const images = containersOf(object!.spec, lists).map(({ container }) => stringIn(container, "image"));
    const notes = Object.entries(stringMapIn(object!.metadata, "annotations"));
    const annotations = Object.fromEntries(notes.filter(([key]) => key.includes(".image-policy.k8s.io/")));
    const spec = { containers: images.map((image) => ({ image })), annotations, namespace };
    let status: JsonObject;
    try {
      status = await this.#evaluate(objectJson(spec));
    } catch (error) {
      if (!(error instanceof CodedError)) throw error;
      this.#log("warn", "the image policy webhook does not respond", { error: messageOf(error) });
      if (!this.#policy.isOpen) throw deny(request, error.message);
      request.annotate?.(`${AUDIT}failed-open`, "true");
      return;
    }
    for (const [key, value] of Object.entries(stringMapIn(status, "auditAnnotations"))) {
      request.annotate?.(AUDIT + key, value);
    }
    if (isTrueIn(status, "allowed")) return;
    const reason = stringIn(status, "reason");
    const reported = `image policy webhook backend denied one or more images: ${reason}`;
    throw deny(request, reason === "" ? "one or more images rejected by webhook backend" : reported);
  }

  stop(): void {
    this.#client.close();
  }

  async #evaluate(spec: string): Promise<JsonObject> {
    const known = this.#verdicts.get(spec);
    if (known !== undefined && known.until > performance.now()) return known.status;
    const body = `{"kind":"ImageReview","apiVersion":"imagepolicy.k8s.io/v1alpha1","spec":${spec}}`;
    const status = readReviewStatus(await this.#send(body), "ImageReview", STATUS);
    const { allowMs, denyMs } = this.#policy;
    const keptMs = isTrueIn(status, "allowed") ? allowMs : denyMs;
    this.#verdicts.delete(spec);
    if (keptMs > 0) this.#verdicts.set(spec, { status, until: performance.now() + keptMs });
    return status;
  }

  async #send(body: string): Promise<unknown> {
    for (let tries = 1; ; tries++) {
      try {
        return await this.#client.post(body, TIMEOUT_MS);
      } catch (error) {
        const pauseMs = retryPauseMs(error, tries, this.#policy.retryMs);
        if (pauseMs === undefined) throw error;
        await pause(pauseMs);
      }
    }
  }
}
