/**
 * The policies of one kind that are in force, and which of them may match a kind of request. That is cached
 * until a policy, a binding or the served resources change.
 */

import type { Meter } from "@quorate/metrics";
import type { KubernetesObject } from "@quorate/object";
import type { ResourceTable, SchemaRegistry } from "@quorate/schema";
import type { AdmissionTarget } from "../admission.ts";
import { ByTarget } from "../by-target.ts";
import { ConfigurationInformer, type InformerDependencies } from "../configuration-informer.ts";
import type { StaticManifests } from "../manifests/static-manifests.ts";
import type { RequestMatcher } from "../matching/request-matcher.ts";
import {
  type BoundPolicy,
  bind,
  readBinding,
  type StoredBinding,
  type StoredPolicy,
} from "./stored-policy.ts";

const GROUP = "admissionregistration.k8s.io";
const POLICY_RESOURCES: ReadonlySet<string> = new Set([
  ...["validatingadmissionpolicies", "validatingadmissionpolicybindings"],
  ...["mutatingadmissionpolicies", "mutatingadmissionpolicybindings"],
]);
/** The groups of authentication and authorization reviews, which are never stored. */
const REVIEW_GROUPS: ReadonlySet<string> = new Set(["authentication.k8s.io", "authorization.k8s.io"]);

/** Where the policies of a kind are stored, and how one is read. */
export interface PolicySource<Program> {
  /** The policies' kind; that of their bindings has the suffix `Binding`. */
  readonly kind: "MutatingAdmissionPolicy" | "ValidatingAdmissionPolicy";
  readonly policies: string;
  readonly bindings: string;
  readonly read: (object: KubernetesObject) => StoredPolicy<Program>;
}

/** Watches from construction until `stop`. */
export class ActivePolicies<Program> {
  readonly #policies: ConfigurationInformer<StoredPolicy<Program>>;
  readonly #bindings: ConfigurationInformer<StoredBinding>;
  readonly #manifests: StaticManifests | undefined;
  readonly #source: PolicySource<Program>;
  readonly #schema: SchemaRegistry;
  readonly #matcher: RequestMatcher;
  #bound: readonly BoundPolicy<Program>[] = [];
  #fromFiles: readonly BoundPolicy<Program>[] = [];
  #filesRead = 0;
  #generation = -1;
  readonly #concerning = new ByTarget((target) =>
    this.#inForce(target.resource).filter(({ policy }) => this.#matcher.mayMatch(policy.criteria, target)),
  );

  constructor(
    dependencies: InformerDependencies,
    schema: SchemaRegistry,
    matcher: RequestMatcher,
    source: PolicySource<Program>,
  ) {
    this.#policies = new ConfigurationInformer(dependencies, source.policies, source.read);
    this.#bindings = new ConfigurationInformer(dependencies, source.bindings, readBinding);
    this.#source = source;
    this.#manifests = dependencies.manifests?.(source.kind);
    this.#schema = schema;
    this.#matcher = matcher;
  }

  /** Increases whenever the result of `concerning` may change. */
  get generation(): number {
    const stored = this.#policies.generation + this.#bindings.generation;
    return stored + (this.#manifests?.generation ?? 0) + this.#schema.generation;
  }

  /** Those that may match a request of this kind: from files first, then by name. */
  concerning(target: AdmissionTarget): readonly BoundPolicy<Program>[] {
    this.#refresh();
    return this.#concerning.get(target);
  }

  async ready(): Promise<void> {
    await Promise.all([this.#policies.ready(), this.#bindings.ready(), this.#manifests?.ready()]);
  }

  measure(meter: Meter): void {
    this.#manifests?.measure(meter);
  }

  stop(): void {
    this.#policies.stop();
    this.#bindings.stop();
    this.#manifests?.stop();
  }

  /** Stored policies don't apply to policies: one that rejects everything could never be removed. */
  #inForce({ group, resource }: ResourceTable): readonly BoundPolicy<Program>[] {
    if (REVIEW_GROUPS.has(group)) return [];
    const fromFiles = this.#fromFiles;
    return group === GROUP && POLICY_RESOURCES.has(resource) ? fromFiles : [...fromFiles, ...this.#bound];
  }

  #refresh(): void {
    const { generation } = this;
    if (generation === this.#generation) return;
    this.#generation = generation;
    this.#readFiles();
    this.#bound = bind(this.#policies.items, this.#bindings.items);
    this.#concerning.clear();
  }

  /** Compiled static policies are cached until their files change. */
  #readFiles(): void {
    const manifests = this.#manifests;
    if (manifests === undefined || manifests.generation === this.#filesRead) return;
    this.#filesRead = manifests.generation;
    const { kind, read } = this.#source;
    this.#fromFiles = bind(manifests.of(kind).map(read), manifests.of(`${kind}Binding`).map(readBinding));
  }
}
