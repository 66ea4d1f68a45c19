/**
 * The policies of one kind that are in force, and which of them a kind of request may concern: worked out
 * once for each kind of request, until a policy, a binding or the served resources change.
 */

import type { Meter } from "@quorate/metrics";
import type { KubernetesObject } from "@quorate/object";
import type { ResourceTable, SchemaRegistry } from "@quorate/schema";
import type { AdmissionTarget } from "../admission.ts";
import { ByTarget } from "../by-target.ts";
import { FollowedConfigurations, type FollowerGround } from "../followed-configurations.ts";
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
/** Groups of which no request is stored: questions about who may do what. */
const REVIEW_GROUPS: ReadonlySet<string> = new Set(["authentication.k8s.io", "authorization.k8s.io"]);

/** Where the policies of a kind are stored, and how one is read. */
export interface PolicySource<Program> {
  /** That of the policies; bindings have it with `Binding` behind. */
  readonly kind: "MutatingAdmissionPolicy" | "ValidatingAdmissionPolicy";
  readonly policies: string;
  readonly bindings: string;
  readonly read: (object: KubernetesObject) => StoredPolicy<Program>;
}

/** Follows from its making until `stop`. */
export class ActivePolicies<Program> {
  readonly #policies: FollowedConfigurations<StoredPolicy<Program>>;
  readonly #bindings: FollowedConfigurations<StoredBinding>;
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
    ground: FollowerGround,
    schema: SchemaRegistry,
    matcher: RequestMatcher,
    source: PolicySource<Program>,
  ) {
    this.#policies = new FollowedConfigurations(ground, source.policies, source.read);
    this.#bindings = new FollowedConfigurations(ground, source.bindings, readBinding);
    this.#source = source;
    this.#manifests = ground.manifests?.(source.kind);
    this.#schema = schema;
    this.#matcher = matcher;
  }

  /** Goes up whenever `concerning` may answer otherwise. */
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

  /** Policies that are stored don't judge policies: nobody could take back one that refuses everything. */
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

  /** What they compile to is kept until they change. */
  #readFiles(): void {
    const manifests = this.#manifests;
    if (manifests === undefined || manifests.generation === this.#filesRead) return;
    this.#filesRead = manifests.generation;
    const { kind, read } = this.#source;
    this.#fromFiles = bind(manifests.of(kind).map(read), manifests.of(`${kind}Binding`).map(readBinding));
  }
}
