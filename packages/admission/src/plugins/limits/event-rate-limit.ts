/**
 * EventRateLimit: rate limits Event writes per server, namespace, user, or source and object. Each has a
 * token bucket of size `burst` that refills at `qps`, implemented by Bottleneck.
 */

import { BoundedCache } from "@quorate/base";
import {
  type FieldError,
  invalid,
  type JsonObject,
  notSupported,
  numberIn,
  objectIn,
  objectsIn,
  stringIn,
  textOf,
  tooManyRequests,
} from "@quorate/object";
import { loadBottleneck } from "@quorate/webhook";
import type Bottleneck from "bottleneck";
import type { AdmissionPlugin, AdmissionRequest, AdmissionTarget } from "../../admission.ts";
import { badConfiguration, requireShape } from "../../plugin-configuration.ts";

type Scope = "Server" | "Namespace" | "User" | "SourceAndObject";

/** One configured limit. */
export interface EventLimit {
  readonly type: Scope;
  readonly qps: number;
  readonly burst: number;
  /** Number of cached buckets; an evicted bucket starts full again. */
  readonly cacheSize: number;
}

const PLUGIN = "EventRateLimit";
const CACHE_SIZE = 4096;
const SHAPE = {
  plugin: PLUGIN,
  kind: "Configuration",
  group: "eventratelimit.admission.k8s.io",
  versions: ["v1alpha1"],
  fields: ["limits"],
};

/** The bucket key of an event, by limit type. */
const KEYS: Readonly<Record<Scope, (request: AdmissionRequest) => string>> = {
  Server: () => "",
  Namespace: ({ namespace }) => namespace,
  User: ({ user }) => user.name,
  SourceAndObject: ({ object }) => {
    const source = objectIn(object, "source");
    const about = objectIn(object, "involvedObject");
    const parts = ["kind", "namespace", "name", "uid", "apiVersion"].map((key) => stringIn(about, key));
    return [stringIn(source, "component"), stringIn(source, "host"), ...parts].join("");
  },
};

/** Throws CodedError `BadAdmissionConfiguration` that names every invalid field. */
export function readEventLimits(given: JsonObject): readonly EventLimit[] {
  requireShape(given, SHAPE);
  const errors: FieldError[] = [];
  const limits = objectsIn(given, "limits").map((limit, index) => {
    const at = `limits[${index}]`;
    const type = stringIn(limit, "type") as Scope;
    if (KEYS[type] === undefined) errors.push(notSupported(`${at}.type`, type, Object.keys(KEYS)));
    for (const key of ["burst", "qps"]) {
      const value = numberIn(limit, key);
      if (value <= 0) errors.push(invalid(`${at}.${key}`, value, "must be positive"));
    }
    const size = numberIn(limit, "cacheSize");
    if (size < 0) errors.push(invalid(`${at}.cacheSize`, size, "must not be negative"));
    const [qps, burst] = [numberIn(limit, "qps"), numberIn(limit, "burst")];
    return { type, qps, burst, cacheSize: size || CACHE_SIZE };
  });
  if (limits.length === 0) errors.push(invalid("limits", limits, "must not be empty"));
  if (errors.length > 0) throw badConfiguration(PLUGIN, errors.map(textOf));
  return limits;
}

/** Rejects events with a 429. */
export class EventRateLimit implements AdmissionPlugin {
  readonly name = PLUGIN;
  readonly #limits: readonly (readonly [limit: EventLimit, buckets: BoundedCache<string, Bottleneck>])[];

  constructor(limits: readonly EventLimit[]) {
    this.#limits = limits.map((limit) => [
      limit,
      new BoundedCache(limit.cacheSize, (old) => void old.disconnect()),
    ]);
  }

  /** Compat: events of events.k8s.io are not counted. */
  concerns({ operation, resource }: AdmissionTarget): boolean {
    const isWrite = operation === "CREATE" || operation === "UPDATE";
    return isWrite && resource.group === "" && resource.kind === "Event";
  }

  async validate(request: AdmissionRequest): Promise<void> {
    if (request.dryRun) return;
    const reached: string[] = [];
    for (const [limit, buckets] of this.#limits) {
      const key = KEYS[limit.type](request);
      if (!(await takes(bucketOf(limit, buckets, key)))) {
        reached.push(`limit reached on type ${limit.type} for key ${key}`);
      }
    }
    if (reached.length === 0) return;
    const why = reached.length === 1 ? reached[0]! : `[${reached.join(", ")}]`;
    throw tooManyRequests(`Too many requests: ${why}`, 0);
  }

  stop(): void {
    for (const [, buckets] of this.#limits) for (const bucket of buckets.values()) void bucket.disconnect();
  }
}

function bucketOf(limit: EventLimit, buckets: BoundedCache<string, Bottleneck>, key: string): Bottleneck {
  const { qps, burst } = limit;
  let bucket = buckets.touch(key);
  if (bucket === undefined) {
    bucket = new (loadBottleneck())({
      reservoir: burst,
      reservoirIncreaseAmount: qps,
      reservoirIncreaseMaximum: burst,
      reservoirIncreaseInterval: 1_000,
    });
    buckets.set(key, bucket);
  }
  return bucket;
}

async function takes(bucket: Bottleneck): Promise<boolean> {
  if (Number(await bucket.incrementReservoir(-1)) >= 0) return true;
  await bucket.incrementReservoir(1);
  return false;
}
