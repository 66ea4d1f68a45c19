/**
 * The admission rules that a server has from a directory, beside those that are objects of the API: they hold
 * from the first request on and nobody can change them through the API. Changed files are taken into use as a
 * whole; where one of them can't be, what was stays in force.
 */
import { type Clock, CodedError, type Log, messageOf } from "@quorate/base";
import { ConfigurationMetrics, type ConfigurationSource, FollowedFile, hashText } from "@quorate/config";
import type { Meter } from "@quorate/metrics";
import type { KubernetesObject } from "@quorate/object";
import type { SchemaRegistry } from "@quorate/schema";
import { type ManifestDocument, type ManifestObjects, readManifests } from "./read-manifests.ts";

/** The kinds that a plugin takes from files. */
export const MANIFEST_KINDS = {
  MutatingAdmissionPolicy: ["MutatingAdmissionPolicy", "MutatingAdmissionPolicyBinding"],
  MutatingAdmissionWebhook: ["MutatingWebhookConfiguration"],
  ValidatingAdmissionPolicy: ["ValidatingAdmissionPolicy", "ValidatingAdmissionPolicyBinding"],
  ValidatingAdmissionWebhook: ["ValidatingWebhookConfiguration"],
} as const;

/** A plugin that takes rules from files. */
export type ManifestPlugin = keyof typeof MANIFEST_KINDS;

/** Where the files of each plugin are; the content of each source is a list of ManifestDocument. */
export type ManifestSources = Readonly<Partial<Record<ManifestPlugin, ConfigurationSource>>>;

/** Finds the rules that a plugin has from files; undefined where it has none. */
export type FindManifests = (plugin: ManifestPlugin) => StaticManifests | undefined;

/** Each is read by the plugin that asks for it. */
export function findManifests(
  sources: ManifestSources = {},
  ground: Omit<StaticManifestsOptions, "plugin" | "source">,
): FindManifests {
  return (plugin) => {
    const source = sources[plugin];
    return source && new StaticManifests({ ...ground, plugin, source });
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

/** Knows nothing until `ready`. */
export class StaticManifests {
  readonly #options: StaticManifestsOptions;
  #objects: ManifestObjects = {};
  #generation = 0;
  #hash = "";
  #metrics: ConfigurationMetrics | undefined;
  #followed: FollowedFile | undefined;

  constructor(options: StaticManifestsOptions) {
    this.#options = options;
  }

  /** Goes up with every change. */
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
    this.#followed = new FollowedFile({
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
    this.#followed?.stop();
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
