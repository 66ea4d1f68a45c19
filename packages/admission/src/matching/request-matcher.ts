/**
 * Decides which requests a webhook or policy matches, and as which equivalent resource. Both share it, so
 * that a rule means the same in both.
 *
 *     const matcher = new RequestMatcher(schema, objects);
 *     const criteria = policyCriteria(policy.spec.matchConstraints);      // once for each stored policy
 *     matcher.mayMatch(criteria, target);                                 // in AdmissionPlugin.concerns
 *     const matched = await matcher.match(criteria, request);             // for each request
 *     if (matched === undefined) return;                                  // not about this one
 *     const object = await new RequestObjects(request, conversion).object(matched);
 *
 * Rule results are cached per kind of request until the served resources change. `match` is synchronous
 * unless it needs the labels of a namespace that the cache lacks.
 */
import type { LabelSelector } from "@quorate/object";
import type { ObjectLookup } from "@quorate/registry";
import type { ResourceTable, SchemaRegistry } from "@quorate/schema";
import type { AdmissionRequest, AdmissionTarget } from "../admission.ts";
import { equivalentResources, kindOfBody } from "./equivalent-resources.ts";
import type { MatchCriteria, MatchedResource } from "./match-criteria.ts";
import { isAboutNamespaces, NamespaceLookup, namespaceOf } from "./namespace-lookup.ts";
import { matchesRule, type ResourceRule, type RuledRequest } from "./resource-rule.ts";

/** Cached rule results by operation and subresource; null: no match. */
type Known = Map<string, MatchedResource | null>;

/** One per server, or one per plugin. */
export class RequestMatcher {
  readonly namespaces: NamespaceLookup;
  readonly #schema: SchemaRegistry;
  #generation: number;
  /** Weak keys: entries are collected with their criteria and tables. */
  #known = new WeakMap<MatchCriteria, WeakMap<ResourceTable, Known>>();
  #equivalents = new WeakMap<ResourceTable, Map<string, readonly ResourceTable[]>>();

  constructor(schema: SchemaRegistry, objects: ObjectLookup) {
    this.#schema = schema;
    this.#generation = schema.generation;
    this.namespaces = new NamespaceLookup(objects);
  }

  /**
   * Whether there can be requests of this kind that match, ignoring names and selectors. A plugin that relies
   * on it adds `schema.generation` to its own.
   */
  mayMatch(criteria: MatchCriteria, target: AdmissionTarget): boolean {
    const { operation, resource, subresource } = target;
    const excluded = criteria.excluded.filter(({ resourceNames }) => resourceNames.length === 0);
    const request = { operation, subresource, name: undefined };
    return this.#find({ ...criteria, excluded }, resource, request) !== undefined;
  }

  /** Undefined where the criteria don't match the request. Rejects with a 404 where its namespace is gone. */
  match(
    criteria: MatchCriteria,
    request: AdmissionRequest,
  ): MatchedResource | undefined | Promise<MatchedResource | undefined> {
    const matched = this.#resourceOf(criteria, request);
    if (matched === undefined || !selects(criteria.objectSelector, request)) return undefined;
    const { namespaceSelector } = criteria;
    if (namespaceSelector.isEverything) return matched;
    if (request.namespace === "" && !isAboutNamespaces(request)) return matched;
    const labels = this.#namespaceLabels(request);
    if (!(labels instanceof Promise)) return namespaceSelector.matches(labels) ? matched : undefined;
    return labels.then((known) => (namespaceSelector.matches(known) ? matched : undefined));
  }

  #resourceOf(criteria: MatchCriteria, request: AdmissionRequest): MatchedResource | undefined {
    if (this.#generation !== this.#schema.generation) this.#forget();
    if (hasNames(criteria.rules) || hasNames(criteria.excluded)) {
      return this.#find(criteria, request.resource, request);
    }
    const known = this.#knownOf(criteria, request.resource);
    const key = `${request.operation}/${request.subresource}`;
    let matched = known.get(key);
    if (matched === undefined) {
      matched = this.#find(criteria, request.resource, request) ?? null;
      known.set(key, matched);
    }
    return matched ?? undefined;
  }

  #find(
    criteria: MatchCriteria,
    resource: ResourceTable,
    request: RuledRequest,
  ): MatchedResource | undefined {
    const { rules, isOpen, excluded, isExact } = criteria;
    if (this.#ruled(excluded, isExact, resource, request) !== undefined) return undefined;
    const itself = rules.length === 0 && isOpen;
    const found = itself ? resource : this.#ruled(rules, isExact, resource, request);
    const kind = found && kindOfBody(found, request.subresource);
    return found && kind && { resource: found, kind };
  }

  /** The resource itself before its equivalents, earlier rules before later ones. */
  #ruled(
    rules: readonly ResourceRule[],
    isExact: boolean,
    resource: ResourceTable,
    request: RuledRequest,
  ): ResourceTable | undefined {
    if (rules.length === 0) return undefined;
    if (rules.some((rule) => matchesRule(rule, resource, request))) return resource;
    if (isExact) return undefined;
    const equivalents = this.#equivalentsOf(resource, request.subresource);
    for (const rule of rules) {
      const equivalent = equivalents.find((other) => matchesRule(rule, other, request));
      if (equivalent !== undefined) return equivalent;
    }
    return undefined;
  }

  #namespaceLabels(
    request: AdmissionRequest,
  ): Readonly<Record<string, string>> | undefined | Promise<Readonly<Record<string, string>> | undefined> {
    const { object, subresource } = request;
    // A namespace that is being written is matched by its new labels.
    if (isAboutNamespaces(request) && subresource === "" && object !== undefined)
      return object.metadata.labels;
    const name = namespaceOf(request);
    const cached = this.namespaces.findCached(name);
    if (cached !== undefined) return cached.metadata.labels;
    return this.namespaces.get(name).then(({ metadata }) => metadata.labels);
  }

  #equivalentsOf(resource: ResourceTable, subresource: string): readonly ResourceTable[] {
    let known = this.#equivalents.get(resource);
    if (known === undefined) {
      known = new Map();
      this.#equivalents.set(resource, known);
    }
    let equivalents = known.get(subresource);
    if (equivalents === undefined) {
      equivalents = equivalentResources(this.#schema, resource, subresource);
      known.set(subresource, equivalents);
    }
    return equivalents;
  }

  #knownOf(criteria: MatchCriteria, resource: ResourceTable): Known {
    let tables = this.#known.get(criteria);
    if (tables === undefined) {
      tables = new WeakMap();
      this.#known.set(criteria, tables);
    }
    let known = tables.get(resource);
    if (known === undefined) {
      known = new Map();
      tables.set(resource, known);
    }
    return known;
  }

  #forget(): void {
    this.#generation = this.#schema.generation;
    this.#known = new WeakMap();
    this.#equivalents = new WeakMap();
  }
}

function hasNames(rules: readonly ResourceRule[]): boolean {
  return rules.some(({ resourceNames }) => resourceNames.length > 0);
}

/** Matches the labels of the new or of the old object. */
function selects(selector: LabelSelector, { object, oldObject }: AdmissionRequest): boolean {
  if (selector.isEverything) return true;
  // The options of a connection have no metadata, and so nothing to be selected by.
  return [object, oldObject].some(
    (one) => one?.metadata !== undefined && selector.matches(one.metadata.labels),
  );
}
