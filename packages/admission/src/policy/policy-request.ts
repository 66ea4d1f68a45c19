/**
 * Evaluation state of one request: the matching policies with their bindings and parameters, and the
 * variables of their expressions. Computed lazily, once for all policies.
 */

import type { Authorizer } from "@quorate/auth";
import type { PolicyInput } from "@quorate/cel";
import { type KubernetesObject, StatusError } from "@quorate/object";
import type { ResourceTable } from "@quorate/schema";
import type { AdmissionRequest } from "../admission.ts";
import { ExpressionAuthorizer, requestAttributes } from "../matching/expression-authorizer.ts";
import type { MatchedResource } from "../matching/match-criteria.ts";
import { isAboutNamespaces, namespaceOf } from "../matching/namespace-lookup.ts";
import type { RequestMatcher } from "../matching/request-matcher.ts";
import { type ObjectConversion, RequestObjects } from "../request-objects.ts";
import { reviewRequest } from "../review-request.ts";
import { type PolicyParameters, PolicySetupError } from "./policy-parameters.ts";
import type { BoundPolicy, StoredBinding, StoredPolicy } from "./stored-policy.ts";

/** The dependencies of policy evaluation; the same for all requests. */
export interface PolicyDependencies {
  readonly matcher: RequestMatcher;
  readonly parameters: PolicyParameters;
  readonly conversion: ObjectConversion;
  readonly authorizer: Authorizer;
}

/** One evaluation of a policy, with one set of parameters. */
export interface Invocation<Program> {
  readonly policy: StoredPolicy<Program>;
  readonly binding: StoredBinding;
  readonly matched: MatchedResource;
  readonly params: KubernetesObject | undefined;
}

/** A matching policy that is misconfigured and can't be evaluated. */
export interface SetupProblem<Program> {
  readonly policy: StoredPolicy<Program>;
  readonly binding: StoredBinding | undefined;
  readonly problem: string;
}

/** All evaluations of one policy for a request. */
export type Invocations<Program> = readonly (Invocation<Program> | SetupProblem<Program>)[];

const NO_PARAMETERS: readonly undefined[] = [undefined];

/** One per request and plugin. */
export class PolicyRequest {
  readonly request: AdmissionRequest;
  readonly objects: RequestObjects;
  readonly authorizer: ExpressionAuthorizer;
  readonly #dependencies: PolicyDependencies;
  #namespace: Promise<KubernetesObject> | null | undefined;
  /** Without parameters, by the resource as which a policy sees the request. */
  readonly #inputs = new Map<ResourceTable, PolicyInput>();

  constructor(request: AdmissionRequest, dependencies: PolicyDependencies) {
    this.request = request;
    this.objects = new RequestObjects(request, dependencies.conversion);
    this.authorizer = new ExpressionAuthorizer(dependencies.authorizer, request.user);
    this.#dependencies = dependencies;
  }

  /**
   * A policy's evaluations for the request, in order; synchronous if nothing has to be looked up. Rejects
   * where a lookup fails, as for a namespace that is gone, unless the policy fails open.
   */
  invocationsOf<Program>(bound: BoundPolicy<Program>): Invocations<Program> | Promise<Invocations<Program>> {
    const { policy, bindings } = bound;
    const matched = this.#dependencies.matcher.match(policy.criteria, this.request);
    if (matched === undefined) return [];
    const isPlain =
      policy.paramKind === undefined && bindings.every(({ criteria }) => criteria === undefined);
    if (!isPlain || matched instanceof Promise || matched.resource !== this.request.resource) {
      return this.#lookUp(bound, matched);
    }
    return bindings.map((binding) => ({ policy, binding, matched, params: undefined }));
  }

  async #lookUp<Program>(
    { policy, bindings }: BoundPolicy<Program>,
    matching: MatchedResource | Promise<MatchedResource | undefined>,
  ): Promise<Invocations<Program>> {
    const { matcher, parameters } = this.#dependencies;
    let matched: MatchedResource | undefined;
    try {
      matched = await matching;
      if (matched === undefined) return [];
      if (policy.paramKind !== undefined) parameters.resourceOf(policy.paramKind);
    } catch (error) {
      return [setupProblem(error, policy, undefined)];
    }
    const found: (Invocation<Program> | SetupProblem<Program>)[] = [];
    for (const binding of bindings) {
      try {
        // A policy may have a binding for each of thousands of tenants: most are passed over without waiting.
        const narrowed = binding.criteria === undefined || matcher.match(binding.criteria, this.request);
        if ((narrowed instanceof Promise ? await narrowed : narrowed) === undefined) continue;
        const all = await this.#parametersOf(policy, binding);
        // Converted here, so that the failurePolicy covers a conversion webhook that is down.
        if (all.length > 0 && matched.resource !== this.request.resource) {
          await Promise.all([this.objects.object(matched), this.objects.oldObject(matched)]);
        }
        for (const params of all) found.push({ policy, binding, matched, params });
      } catch (error) {
        found.push(setupProblem(error, policy, binding));
      }
    }
    return found;
  }

  /** The values of expressions, the objects in the version that the policy matched. */
  inputOf({ matched, params }: Invocation<unknown>): PolicyInput | Promise<PolicyInput> {
    const known = this.#inputs.get(matched.resource);
    if (known === undefined) return this.#makeInput(matched).then((input) => ({ ...input, params }));
    return params === undefined ? known : { ...known, params };
  }

  /** The object has been changed: expressions see it anew. */
  refresh(): void {
    this.#inputs.clear();
  }

  async #makeInput(matched: MatchedResource): Promise<PolicyInput> {
    const { request } = this;
    const isOutside = request.namespace === "" || isAboutNamespaces(request);
    this.#namespace ??= isOutside ? null : this.#dependencies.matcher.namespaces.get(request.namespace);
    const input = {
      object: (await this.objects.object(matched)) ?? null,
      oldObject: (await this.objects.oldObject(matched)) ?? null,
      request: reviewRequest(request, matched),
      namespaceObject: await this.#namespace,
      authorize: this.authorizer.authorize,
      requestResource: requestAttributes(request),
    };
    this.#inputs.set(matched.resource, input);
    return input;
  }

  #parametersOf(
    { paramKind }: StoredPolicy<unknown>,
    { paramRef }: StoredBinding,
  ): Promise<readonly (KubernetesObject | undefined)[]> {
    if (paramKind === undefined || paramRef === undefined) return Promise.resolve(NO_PARAMETERS);
    return this.#dependencies.parameters.find(paramKind, paramRef, namespaceOf(this.request));
  }
}

function setupProblem<Program>(
  error: unknown,
  policy: StoredPolicy<Program>,
  binding: StoredBinding | undefined,
): SetupProblem<Program> {
  // Deviation: if the policy fails closed, a failed lookup keeps its status, so that clients can retry.
  const isProblem = error instanceof PolicySetupError || (policy.failsOpen && error instanceof StatusError);
  if (!isProblem) throw error;
  const what = binding === undefined ? "policy" : "binding";
  return { policy, binding, problem: `failed to configure ${what}: ${error.message}` };
}
