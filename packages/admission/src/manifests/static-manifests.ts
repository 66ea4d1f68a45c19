/**
 * Admission policies and webhooks from a directory, in addition to API objects. They apply from the first
 * request, and can't be changed through the API. The directory is reloaded atomically: if any file is
 * invalid, the previous rules stay in force.
 */
import { type Clock, CodedError, type Log, messageOf } from "@quorate/base";
import { ConfigurationMetrics, type ConfigurationSource, hashText, ReloadedFile } from "@quorate/config";
import type { Meter } from "@quorate/metrics";
import type { KubernetesObject } from "@quorate/object";
import type { SchemaRegistry } from "@quorate/schema";
import { type ManifestDocument, type ManifestObjects, readManifests } from "./read-manifests.ts";

/** The kinds that a plugin accepts from files. */
export const MANIFEST_KINDS = {
  MutatingAdmissionPolicy: ["MutatingAdmissionPolicy", "MutatingAdmissionPolicyBinding"],
  MutatingAdmissionWebhook: ["MutatingWebhookConfiguration"],
  ValidatingAdmissionPolicy: ["ValidatingAdmissionPolicy", "ValidatingAdmissionPolicyBinding"],
  ValidatingAdmissionWebhook: ["ValidatingWebhookConfiguration"],
} as const;

/** A plugin that supports static manifests. */
export type ManifestPlugin = keyof typeof MANIFEST_KINDS;

/** Where the files of each plugin are; the content of each source is a list of ManifestDocument. */
export type ManifestSources = Readonly<Partial<Record<ManifestPlugin, ConfigurationSource>>>;

/** Finds the rules that a plugin has from files; undefined where it has none. */
export type FindManifests = (plugin: ManifestPlugin) => StaticManifests | undefined;

/** Each directory is loaded by the plugin that requests it. */
export function findManifests(
  sources: ManifestSources = {},
  dependencies: Omit<StaticManifestsOptions, "plugin" | "source">,
): FindManifests {
  return (plugin) => {
    const source = sources[plugin];
    return source && new StaticManifests({ ...dependencies, plugin, source });
  };
}

/** Where the files are, and what reading them needs. */
export interface StaticManifestsOptions {
  readonly plugin: ManifestPlugin;
  /** Its content is a list of ManifestDocument. */
  readonly source: ConfigurationSource;
  readonly schema: SchemaRegistry;
  readonly clock: Clock;
  readonly log: Log;
  /** For metrics; may be empty. */
  readonly serverId: string;
}

/** Empty until `ready`. */
export class StaticManifests {
  readonly #options: StaticManifestsOptions;
  #objects: ManifestObjects = {};
  #generation = 0;
  #hash = "";
  #metrics: ConfigurationMetrics | undefined;
  #reloader: ReloadedFile | undefined;

  constructor(options: StaticManifestsOptions) {
    this.#options = options;
  }

  /** Increases with every change. */
  get generation(): number {
    return this.#generation;
  }

  /** By name; the same list until the files change. */
  of(kind: string): readonly KubernetesObject[] {
    return this.#objects[kind] ?? [];
  }

  /** Those of the plugin's first kind, by name. */
  get configurations(): readonly KubernetesObject[] {
    return this.of(MANIFEST_KINDS[this.#options.plugin][0]);
  }

  measure(meter: Meter): void {
    const { plugin, serverId } = this.#options;
    this.#metrics = new ConfigurationMetrics(meter, "manifest_admission", hashText(serverId), { plugin });
    if (this.#hash !== "") this.#loaded(this.#hash);
  }

  /** Reads the files; rejects with CodedError `BadManifest` that names the file and what is wrong with it. */
  async ready(): Promise<void> {
    const { plugin, source, clock, log } = this.#options;
    const { content, hash } = await source.read();
    this.#take(content);
    this.#loaded(hash);
    this.#reloader = new ReloadedFile({
      clock,
      log,
      source,
      hash,
      name: `manifests of ${plugin}`,
      apply: async (changed) => this.#take(changed.content),
      succeeded: (changed) => this.#loaded(changed),
      failed: () => this.#metrics?.reloaded(false),
    });
  }

  stop(): void {
    this.#reloader?.stop();
  }

  /** Compat: the first reading counts as a reload. */
  #loaded(hash: string): void {
    this.#hash = hash;
    this.#metrics?.reloaded(true);
    this.#metrics?.configured(hash);
  }

  #take(content: unknown): void {
    const { plugin, schema, clock } = this.#options;
    try {
      const documents = content as readonly ManifestDocument[];
      this.#objects = readManifests(schema, MANIFEST_KINDS[plugin], documents, clock.wallMs());
      this.#generation++;
    } catch (error) {
      throw new CodedError("BadManifest", `manifests of ${plugin}: ${messageOf(error)}`);
    }
  }
}
