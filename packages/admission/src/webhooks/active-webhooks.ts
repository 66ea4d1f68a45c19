/** The webhooks of all configurations of one kind, in call order. */

import type { Meter } from "@quorate/metrics";
import type { SchemaRegistry } from "@quorate/schema";
import type { AdmissionTarget } from "../admission.ts";
import { ByTarget } from "../by-target.ts";
import { ConfigurationInformer, type InformerDependencies } from "../configuration-informer.ts";
import type { StaticManifests } from "../manifests/static-manifests.ts";
import type { RequestMatcher } from "../matching/request-matcher.ts";
import { type AdmissionWebhook, webhooksOf } from "./admission-webhook.ts";

/** Webhooks, policies and their bindings: a stored webhook that intercepts them could lock everybody out. */
const RULES_GROUP = "admissionregistration.k8s.io";
/** Authentication and authorization reviews, which by default no webhook intercepts. */
const REVIEW_GROUPS: ReadonlySet<string> = new Set(["authentication.k8s.io", "authorization.k8s.io"]);

/** A webhook with its index among all of its kind, which audit annotations name. */
export interface PlacedWebhook {
  readonly hook: AdmissionWebhook;
  readonly index: number;
}

/** Watches from construction until `stop`. */
export class ActiveWebhooks {
  readonly #configurations: ConfigurationInformer<readonly AdmissionWebhook[]>;
  readonly #schema: SchemaRegistry;
  readonly #matcher: RequestMatcher;
  readonly #concerning = new ByTarget((target) => this.#find(target));
  #generation = -1;
  #all: readonly PlacedWebhook[] = [];
  readonly #manifests: StaticManifests | undefined;
  #fromFiles: readonly AdmissionWebhook[] = [];
  #filesRead = 0;

  /** `resource`: the plural name of the configurations. */
  constructor(
    dependencies: InformerDependencies,
    schema: SchemaRegistry,
    matcher: RequestMatcher,
    resource: string,
  ) {
    const isMutating = resource.startsWith("mutating");
    const plugin = isMutating ? "MutatingAdmissionWebhook" : "ValidatingAdmissionWebhook";
    this.#manifests = dependencies.manifests?.(plugin);
    this.#configurations = new ConfigurationInformer(dependencies, resource, webhooksOf);
    this.#schema = schema;
    this.#matcher = matcher;
  }

  /** Increases whenever the result of `concerning` may change. */
  get generation(): number {
    return this.#configurations.generation + (this.#manifests?.generation ?? 0) + this.#schema.generation;
  }

  /** Those that may match a request of this kind. */
  concerning(target: AdmissionTarget): readonly PlacedWebhook[] {
    const { generation } = this;
    if (generation !== this.#generation) {
      this.#generation = generation;
      this.#readFiles();
      const all = [...this.#fromFiles, ...this.#configurations.items.flat()];
      this.#all = all.map((hook, index) => ({ hook, index }));
      this.#concerning.clear();
    }
    return this.#concerning.get(target);
  }

  async ready(): Promise<void> {
    await Promise.all([this.#configurations.ready(), this.#manifests?.ready()]);
  }

  measure(meter: Meter): void {
    this.#manifests?.measure(meter);
  }

  stop(): void {
    this.#configurations.stop();
    this.#manifests?.stop();
  }

  #find(target: AdmissionTarget): readonly PlacedWebhook[] {
    const { group } = target.resource;
    if (REVIEW_GROUPS.has(group) && this.#schema.gates.isEnabled("ExcludeAdmissionWebhookVirtualResources"))
      return [];
    const all = group === RULES_GROUP ? this.#all.slice(0, this.#fromFiles.length) : this.#all;
    return all.filter(({ hook }) => this.#matcher.mayMatch(hook.criteria, target));
  }

  /** Parsed static webhooks are cached until their files change. */
  #readFiles(): void {
    const manifests = this.#manifests;
    if (manifests === undefined || manifests.generation === this.#filesRead) return;
    this.#filesRead = manifests.generation;
    this.#fromFiles = manifests.configurations.flatMap(webhooksOf);
  }
}
