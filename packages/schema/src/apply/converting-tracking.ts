/**
 * Managed fields of a custom resource with a conversion webhook. Field tracking is synchronous and changes
 * nothing until it finishes: when it needs a conversion it is aborted, the webhook is called, and it starts
 * again with the response cached. If all managers use one version, the webhook is not called.
 */
import {
  hasField,
  type JsonObject,
  type KubernetesObject,
  type MergeVersion,
  objectJson,
  StatusError,
} from "@quorate/object";
import { FieldTracking, type FieldWriter, setManagedFields } from "./field-tracking.ts";

type Convert = (object: KubernetesObject, apiVersion: string) => Promise<KubernetesObject>;

/** Aborts field tracking until `request` has fetched the conversion. */
class Unconverted {
  readonly request: () => Promise<void>;

  constructor(request: () => Promise<void>) {
    this.request = request;
  }
}

/** As FieldTracking, for one write. */
export class ConvertingTracking {
  readonly #tracking: FieldTracking;
  readonly #convert: Convert;
  /** Webhook responses, by target version and the object's JSON. */
  readonly #responses = new Map<string, JsonObject>();

  constructor({ version }: FieldTracking, subresource: string, convert: Convert) {
    this.#tracking = new FieldTracking({ ...this.#view(version), blank: () => version.blank() }, subresource);
    this.#convert = convert;
  }

  /** Compat: where the webhook fails, the write goes on with the managed fields as they were. */
  async update(live: KubernetesObject | undefined, next: KubernetesObject, by: FieldWriter): Promise<void> {
    try {
      await this.#run(() => this.#tracking.update(live, next, by));
    } catch (error) {
      if (!(error instanceof StatusError)) throw error;
      setManagedFields(next, live?.metadata.managedFields);
    }
  }

  /** Rejects if the webhook fails: conflicts could not be determined. */
  apply(...given: Parameters<FieldTracking["apply"]>): Promise<KubernetesObject> {
    return this.#run(() => this.#tracking.apply(...given));
  }

  /** Bound: each round gets one conversion further, and the rules need a few for each version. */
  async #run<T>(rules: () => T): Promise<T> {
    for (;;) {
      try {
        return rules();
      } catch (error) {
        if (!(error instanceof Unconverted)) throw error;
        await error.request();
      }
    }
  }

  #view(version: MergeVersion): MergeVersion {
    const { apiVersion, type, ignored } = version;
    const other = (name: string) => {
      const found = version.other(name);
      return found && this.#view(found);
    };
    return { apiVersion, type, ignored, other, convert: (object) => this.#converted(object, apiVersion) };
  }

  #converted(object: JsonObject, apiVersion: string): JsonObject {
    if (object.apiVersion === apiVersion) return object;
    const { kind: _kind, apiVersion: _from, metadata = {}, ...content } = object;
    // Compat: the webhook is not called for an empty object.
    if (Object.keys(content).length === 0 && !hasField(metadata, "name")) return { ...object, apiVersion };
    const key = apiVersion + objectJson(object);
    const response = this.#responses.get(key);
    if (response !== undefined) return response;
    throw new Unconverted(async () => {
      const whole = { ...object, metadata } as unknown as KubernetesObject;
      this.#responses.set(key, (await this.#convert(whole, apiVersion)) as unknown as JsonObject);
    });
  }
}
