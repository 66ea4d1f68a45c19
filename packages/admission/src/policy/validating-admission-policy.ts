/**
 * ValidatingAdmissionPolicy: denies, warns and audits by the stored policies. All matching policies are
 * evaluated, and the client gets the first denial.
 */

import type { Meter } from "@quorate/metrics";
import type { KubernetesObject } from "@quorate/object";
import type { AdmissionPlugin, AdmissionRequest, AdmissionTarget } from "../admission.ts";
import type { ActivePolicies } from "./active-policies.ts";
import { AuditAnnotations, type ValidationFailure } from "./audit-annotations.ts";
import { PolicyMetrics } from "./policy-metrics.ts";
import { PolicyPace } from "./policy-pace.ts";
import { type Denial, rejectionOf } from "./policy-rejection.ts";
import { type Invocation, type PolicyDependencies, PolicyRequest } from "./policy-request.ts";
import { readPolicy, type StoredPolicy } from "./stored-policy.ts";
import { type Finding, ValidatingProgram, type Verdict } from "./validating-program.ts";

/** How ActivePolicies reads these policies. */
export const VALIDATING_POLICIES = {
  kind: "ValidatingAdmissionPolicy",
  policies: "validatingadmissionpolicies",
  bindings: "validatingadmissionpolicybindings",
  read: (object: KubernetesObject): StoredPolicy<ValidatingProgram> =>
    readPolicy(object, (spec) => new ValidatingProgram(spec)),
} as const;

/** The plugin; it owns its policies. */
export class ValidatingAdmissionPolicy implements AdmissionPlugin {
  readonly name = "ValidatingAdmissionPolicy";
  readonly #policies: ActivePolicies<ValidatingProgram>;
  readonly #dependencies: PolicyDependencies;
  readonly #metrics = new PolicyMetrics("validating");

  constructor(policies: ActivePolicies<ValidatingProgram>, dependencies: PolicyDependencies) {
    this.#policies = policies;
    this.#dependencies = dependencies;
  }

  get generation(): number {
    return this.#policies.generation;
  }

  concerns(target: AdmissionTarget): boolean {
    return this.#policies.concerning(target).length > 0;
  }

  measure(meter: Meter): void {
    this.#metrics.measure(meter);
    this.#policies.measure(meter);
  }

  ready(): Promise<void> {
    return this.#policies.ready();
  }

  stop(): void {
    this.#policies.stop();
  }

  async validate(request: AdmissionRequest): Promise<void> {
    const evaluation = new PolicyRequest(request, this.#dependencies);
    const outcome = new Outcome(request, this.#metrics);
    const pace = new PolicyPace();
    for (const bound of this.#policies.concerning(request)) {
      const { policy } = bound;
      const finding = evaluation.invocationsOf(bound);
      for (const invocation of finding instanceof Promise ? await finding : finding) {
        if ("problem" in invocation) {
          const { binding, problem } = invocation;
          if (!policy.failsOpen) outcome.deny({ policy, binding, message: problem, reason: "Invalid" });
          continue;
        }
        const making = evaluation.inputOf(invocation);
        const input = making instanceof Promise ? await making : making;
        const begunAt = performance.now();
        const turn = pace.before(begunAt);
        if (turn !== undefined) await turn;
        const evaluating = evaluation.authorizer.settle(() => policy.program.evaluate(input));
        const verdict = evaluating instanceof Promise ? await evaluating : evaluating;
        request.waitedFor?.("policy", policy.name, performance.now() - begunAt);
        outcome.add(invocation, verdict, begunAt);
      }
    }
    outcome.settle();
  }
}

/** The combined result of all policies for a request. */
class Outcome {
  readonly #request: AdmissionRequest;
  readonly #metrics: PolicyMetrics;
  #denial: Denial | undefined;
  #failures: ValidationFailure[] | undefined;
  #annotations: AuditAnnotations | undefined;

  constructor(request: AdmissionRequest, metrics: PolicyMetrics) {
    this.#request = request;
    this.#metrics = metrics;
  }

  /** The first one counts. */
  deny(denial: Denial): void {
    this.#denial ??= denial;
  }

  add(invocation: Invocation<unknown>, { findings, annotations }: Verdict, begunAt: number): void {
    if (findings.length === 0 && annotations.length === 0) return;
    const { policy, binding } = invocation;
    const seconds = (performance.now() - begunAt) / 1000;
    for (const finding of findings) this.#act(invocation, finding, seconds);
    for (const { key, value, error } of annotations) {
      if (error === undefined) {
        this.#annotations ??= new AuditAnnotations();
        this.#annotations.add(`${policy.name}/${key}`, value);
        continue;
      }
      this.deny({ policy, binding, message: error, reason: "Invalid" });
      this.#count(invocation, "deny", error, seconds);
    }
  }

  /** Adds the audit annotations; throws the rejection, where there is one. */
  settle(): void {
    const annotate = this.#request.annotate?.bind(this.#request);
    if (annotate !== undefined) {
      this.#annotations?.publish(annotate);
      if (this.#failures !== undefined) AuditAnnotations.publishFailures(this.#failures, annotate);
    }
    if (this.#denial !== undefined) throw rejectionOf(this.#request, this.#denial);
  }

  #act(invocation: Invocation<unknown>, finding: Finding, seconds: number): void {
    const { policy, binding } = invocation;
    const { message, index, isIgnored } = finding;
    if (isIgnored) {
      this.#count(invocation, "allow", message, seconds);
      return;
    }
    for (const action of binding.actions) {
      if (action === "Deny") {
        this.deny({ policy, binding, message, reason: finding.reason || "Invalid" });
      } else if (action === "Warn") {
        const which = `ValidatingAdmissionPolicy '${policy.name}' with binding '${binding.name}'`;
        this.#request.warn(`Validation failed for ${which}: ${message}`);
      } else if (action === "Audit") {
        this.#failures ??= [];
        this.#failures.push({
          message,
          policy: policy.name,
          binding: binding.name,
          expressionIndex: index,
          validationActions: binding.actions,
        });
      }
      this.#count(invocation, action.toLowerCase(), message, seconds);
    }
  }

  #count({ policy, binding }: Invocation<unknown>, action: string, message: string, seconds: number): void {
    const labels = { policy: policy.name, policy_binding: binding.name, enforcement_action: action };
    this.#metrics.count(labels, message, seconds);
  }
}
