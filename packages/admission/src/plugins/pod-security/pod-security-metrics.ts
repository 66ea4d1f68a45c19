/** PodSecurity metrics, under kube-apiserver's names. */
import type { Meter, MeteredFamily } from "@quorate/metrics";
import type { AdmissionRequest } from "../../admission.ts";
import { type LevelVersion, levelText, type SecurityMode } from "./security-policy.ts";

type Counters = MeteredFamily<{ value: number }>;

/** Counts nothing until `measure` is called. */
export class PodSecurityMetrics {
  #evaluations: Counters | undefined;
  #exemptions: Counters | undefined;
  #errors: Counters | undefined;
  readonly #newest: number;

  /** `newest`: the minor version that is served. */
  constructor(newest: number) {
    this.#newest = newest;
  }

  measure(meter: Meter): void {
    this.#evaluations = meter.counter(
      "pod_security_evaluations_total",
      "Number of policy evaluations, not counting exempt or ignored requests.",
    );
    this.#exemptions = meter.counter("pod_security_exemptions_total", "Number of exempt requests.");
    for (const resource of ["pod", "controller"]) {
      for (const operation of ["create", "update"]) {
        this.#exemptions.child({ request_operation: operation, resource, subresource: "" });
      }
    }
    this.#errors = meter.counter(
      "pod_security_errors_total",
      "Number of errors in policy evaluation; after a non-fatal one the strictest policy may be used.",
    );
  }

  evaluated(
    request: AdmissionRequest,
    mode: SecurityMode,
    requested: LevelVersion,
    isAllowed: boolean,
  ): void {
    if (this.#evaluations === undefined) return;
    const [level = "", version = ""] = levelText(requested).split(":");
    const isFuture = Number.isFinite(requested.minor) && requested.minor > this.#newest;
    this.#evaluations.child({
      decision: isAllowed ? "allow" : "deny",
      policy_level: level,
      policy_version: level === "privileged" ? "latest" : isFuture ? "future" : version,
      mode,
      ...labelsOf(request),
    }).value++;
  }

  exempt(request: AdmissionRequest): void {
    if (this.#exemptions !== undefined) this.#exemptions.child(labelsOf(request)).value++;
  }

  failed(request: AdmissionRequest, isFatal: boolean): void {
    if (this.#errors === undefined) return;
    this.#errors.child({ fatal: String(isFatal), ...labelsOf(request) }).value++;
  }
}

function labelsOf({ operation, resource, subresource }: AdmissionRequest): Record<string, string> {
  const kind = resource.group === "" ? resource.resource : "";
  return {
    request_operation: operation.toLowerCase(),
    resource: kind === "pods" ? "pod" : kind === "namespaces" ? "namespace" : "controller",
    subresource,
  };
}
