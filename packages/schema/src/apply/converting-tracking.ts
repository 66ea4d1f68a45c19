/**
 * Managed fields of a custom resource whose versions only a webhook can turn into each other. The rules are
 * synchronous and change nothing before their end: where they need a conversion they are left, the webhook is
 * asked, and they start again with its answer at hand. Where all managers have one version nobody is asked.
 */
import {
  hasField,
  type JsonObject,
  type KubernetesObject,
  type MergeVersion,
  StatusError,
} from "@quorate/object";
import { FieldTracking, type FieldWriter, setManagedFields } from "./field-tracking.ts";

type Convert = (object: KubernetesObject, apiVersion: string) => Promise<KubernetesObject>;

/** Leaves the rules: they need what `ask` brings. */
class Unconverted {
  readonly ask: () => Promise<void>;

  constructor(ask: () => Promise<void>) {
    this.ask = ask;
  }
}

/** As FieldTracking, for one write. */
export class ConvertingTracking {
  readonly #tracking: FieldTracking;
  readonly #convert: Convert;
  /** By the version that was wanted and the text of the object. */
  readonly #answers = new Map<string, JsonObject>();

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

  /** Rejects where the webhook fails: nobody could tell what is in conflict. */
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
        await error.ask();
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
    // Compat: webhooks are not asked about an object with nothing in it.
    if (Object.keys(content).length === 0 && !hasField(metadata, "name")) return { ...object, apiVersion };
    const key = apiVersion + JSON.stringify(object);
    const answer = this.#answers.get(key);
    if (answer !== undefined) return answer;
    throw new Unconverted(async () => {
      const whole = { ...object, metadata } as unknown as KubernetesObject;
      this.#answers.set(key, (await this.#convert(whole, apiVersion)) as unknown as JsonObject);
    });
  }
}
