/**
 * MutatingAdmissionPolicy: applies the stored policies in order, each to the result of the previous one. Runs
 * before the webhooks. Policies with reinvocationPolicy IfNeeded run again if the object has changed since.
 */
import { type Clock, messageOf } from "@quorate/base";
import type { PolicyInput } from "@quorate/cel";
import type { Meter } from "@quorate/metrics";
import { formatTime, type KubernetesObject, objectJson, StatusError } from "@quorate/object";
import type { Kind } from "@quorate/schema";
import type { AdmissionPlugin, AdmissionRequest, AdmissionTarget, MutationRounds } from "../admission.ts";
import type { ActivePolicies } from "./active-policies.ts";
import { MutatingProgram } from "./mutating-program.ts";
import { PolicyMetrics } from "./policy-metrics.ts";
import { PolicyPace } from "./policy-pace.ts";
import { type MutationError, mutationRejection } from "./policy-rejection.ts";
import { type Invocation, type PolicyDependencies, PolicyRequest } from "./policy-request.ts";
import { readPolicy, type StoredPolicy } from "./stored-policy.ts";

/** How ActivePolicies reads these policies. */
export const MUTATING_POLICIES = {
  kind: "MutatingAdmissionPolicy",
  policies: "mutatingadmissionpolicies",
  bindings: "mutatingadmissionpolicybindings",
  read: (object: KubernetesObject): StoredPolicy<MutatingProgram> =>
    readPolicy(object, (spec) => new MutatingProgram(spec)),
} as const;

/** State passed from the first round to the second. */
interface Memory {
  /** Policies that want to run again, as `invocationKey` names them. */
  readonly repeated: Set<string>;
  /** Whether a policy has changed the object: then all of them do. */
  hasChanged: boolean;
  /** The object as the policies left it; only where none has changed it and some want to run again. */
  output: string | undefined;
}

/** The plugin; it owns its policies. */
export class MutatingAdmissionPolicy implements AdmissionPlugin {
  readonly name = "MutatingAdmissionPolicy";
  readonly #policies: ActivePolicies<MutatingProgram>;
  readonly #dependencies: PolicyDependencies;
  readonly #clock: Clock;
  readonly #metrics = new PolicyMetrics("mutating");

  constructor(policies: ActivePolicies<MutatingProgram>, dependencies: PolicyDependencies, clock: Clock) {
    this.#policies = policies;
    this.#dependencies = dependencies;
    this.#clock = clock;
  }

  get generation(): number {
    return this.#policies.generation;
  }

  concerns(target: AdmissionTarget): boolean {
    return target.operation !== "DELETE" && this.#policies.concerning(target).length > 0;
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

  async mutate(request: AdmissionRequest, rounds: MutationRounds): Promise<void> {
    const memory = rounds.memoryOf(
      this,
      (): Memory => ({ repeated: new Set(), hasChanged: false, output: undefined }),
    );
    const isRepetition = rounds.round > 0;
    if (isRepetition && !memory.hasChanged && memory.output === objectJson(request.object)) return;
    const evaluation = new PolicyRequest(request, this.#dependencies);
    const errors: MutationError[] = [];
    // Which policies run is decided before any of them changes the object.
    const invocations: Invocation<MutatingProgram>[] = [];
    for (const bound of this.#policies.concerning(request)) {
      for (const invocation of await evaluation.invocationsOf(bound)) {
        if (!("problem" in invocation)) invocations.push(invocation);
        else errors.push({ ...invocation, message: invocation.problem, reason: "" });
      }
    }
    const pace = new PolicyPace();
    for (const invocation of invocations) {
      const key = invocationKey(invocation);
      if (isRepetition && !memory.repeated.has(key)) continue;
      const begunAt = performance.now();
      await pace.before(begunAt);
      const isInvoked = await this.#change(evaluation, invocation, errors, () => {
        memory.hasChanged = true;
        rounds.repeat();
      });
      request.waitedFor?.("policy", invocation.policy.name, performance.now() - begunAt);
      if (isInvoked && invocation.policy.program.isRepeated) memory.repeated.add(key);
    }
    const isWaiting = !isRepetition && memory.repeated.size > 0 && !memory.hasChanged;
    if (isWaiting) memory.output = objectJson(request.object);
    const refusing = errors.filter(({ policy }) => !policy.failsOpen);
    if (refusing.length > 0) throw mutationRejection(request, refusing);
  }

  /** Applies one policy; false where its conditions leave the request out. */
  async #change(
    evaluation: PolicyRequest,
    invocation: Invocation<MutatingProgram>,
    errors: MutationError[],
    changed: () => void,
  ): Promise<boolean> {
    const { policy, binding, matched } = invocation;
    const { program } = policy;
    const first = await evaluation.inputOf(invocation);
    const { holds, error } = await evaluation.authorizer.settle(() => program.conditionsOn(first));
    if (error !== undefined) errors.push({ policy, binding, message: error, reason: "Invalid" });
    if (!holds) return false;
    if (first.object === null) return true;
    const rules = evaluation.objects.kindOf(matched);
    for (let index = 0; index < program.length; index++) {
      const input = await evaluation.inputOf(invocation);
      const begunAt = performance.now();
      let problem: string | undefined;
      try {
        await this.#applyOne(evaluation, invocation, input, index, rules);
        changed();
      } catch (error) {
        if (error instanceof StatusError) throw error;
        problem = messageOf(error);
        errors.push({ policy, binding, message: problem, reason: "Invalid" });
      }
      const labels = { policy: policy.name, policy_binding: binding.name };
      this.#metrics.count(labels, problem, (performance.now() - begunAt) / 1000);
    }
    return true;
  }

  async #applyOne(
    evaluation: PolicyRequest,
    { policy, matched }: Invocation<MutatingProgram>,
    input: PolicyInput,
    index: number,
    kind: Kind,
  ): Promise<void> {
    // What an expression throws is captured: it runs again where it had to wait for the authorizer.
    const outcome = await evaluation.authorizer.settle(() => {
      try {
        return { object: policy.program.change(index, input, kind.mergeType) };
      } catch (error) {
        return { error };
      }
    });
    if (outcome.object === undefined) throw outcome.error;
    if (outcome.object === input.object) return;
    await evaluation.objects.replaceStrictly(matched, outcome.object, formatTime(this.#clock.wallMs()));
    evaluation.refresh();
  }
}

/** Names a policy with its binding and parameters from one round to the next. */
function invocationKey({ policy, binding, params }: Invocation<unknown>): string {
  const { namespace = "", name = "" } = params?.metadata ?? {};
  return [policy.name, binding.name, namespace, name].join("\n");
}
