/** Validation of probes and lifecycle handlers. */
import { checkHttpHeaderName } from "@quorate/object";
import { type FieldErrors, POINTER } from "@quorate/schema";
import type { Container, HTTPGetAction, LifecycleHandler, PodSpec, Probe } from "@quorate/schema/api/core/v1";

export const PROBES = ["livenessProbe", "readinessProbe", "startupProbe"] as const;
const HANDLERS = ["exec", "httpGet", "tcpSocket", "grpc", "sleep"] as const;
const COUNTS = [
  "initialDelaySeconds",
  "timeoutSeconds",
  "periodSeconds",
  "successThreshold",
  "failureThreshold",
] as const;

type Handler = Pick<Probe & LifecycleHandler, (typeof HANDLERS)[number]>;

const numbered = (name: string, count: number) =>
  Array.from({ length: count }, (_, at) => `${name}${at + 1}`);
const LINUX_SIGNALS = [
  ..."ABRT ALRM BUS CHLD CLD CONT FPE HUP ILL INT IO IOT KILL PIPE POLL PROF PWR QUIT SEGV".split(" "),
  ..."STKFLT STOP SYS TERM TRAP TSTP TTIN TTOU URG USR1 USR2 VTALRM WINCH XCPU XFSZ RTMIN RTMAX".split(" "),
  ...numbered("RTMIN+", 15),
  ...numbered("RTMAX-", 14),
]
  .map((name) => `SIG${name}`)
  .sort();

/** The lifecycle and the probes of a container that keeps running. */
export function validateHandlers(
  container: Container,
  spec: PodSpec,
  field: string,
  errors: FieldErrors,
): void {
  const { lifecycle } = container;
  if (lifecycle) {
    const at = `${field}.lifecycle`;
    if (lifecycle.postStart) validateHandler(lifecycle.postStart, spec, `${at}.postStart`, errors);
    if (lifecycle.preStop) validateHandler(lifecycle.preStop, spec, `${at}.preStop`, errors);
    const system = spec.os?.name;
    if (system === "linux") errors.oneOf(lifecycle, "stopSignal", at, LINUX_SIGNALS, POINTER);
    else if (system === "windows") errors.oneOf(lifecycle, "stopSignal", at, ["SIGKILL", "SIGTERM"], POINTER);
    else if (system === undefined && lifecycle.stopSignal !== undefined) {
      errors.forbidden(`${at}.stopSignal`, "may not be set for containers with empty `spec.os.name`");
    }
  }
  for (const key of PROBES) {
    const probe = container[key];
    if (probe === undefined) continue;
    const at = `${field}.${key}`;
    const { terminationGracePeriodSeconds: grace, successThreshold = 0 } = probe;
    validateHandler(probe, spec, at, errors);
    for (const count of COUNTS) errors.nonNegative(probe, count, at);
    if (grace !== undefined) errors.positive(probe, "terminationGracePeriodSeconds", at);
    if (key !== "readinessProbe") {
      if (successThreshold !== 1) errors.invalid(`${at}.successThreshold`, successThreshold, "must be 1");
    } else if (grace !== undefined) {
      errors.invalid(`${at}.terminationGracePeriodSeconds`, grace, "must not be set for readinessProbes");
    }
  }
}

/** Exactly one handler type is set. */
function validateHandler(handler: Handler, spec: PodSpec, field: string, errors: FieldErrors): void {
  const { exec, httpGet, tcpSocket, grpc, sleep } = handler;
  const grace = spec.terminationGracePeriodSeconds;
  if (exec) {
    if (!exec.command?.length) errors.required(`${field}.exec.command`);
  } else if (httpGet) validateHttpGet(httpGet, `${field}.httpGet`, errors);
  else if (tcpSocket) errors.portNumberOrName(`${field}.tcpSocket.port`, tcpSocket.port);
  else if (grpc) {
    errors.portNumber(`${field}.grpc.port`, grpc.port);
    errors.oneOf(grpc, "mode", `${field}.grpc`, ["Plaintext", "TLS"], POINTER);
  } else if (!sleep) errors.required(field, "must specify a handler type");
  else if (grace !== undefined && (sleep.seconds < 0 || sleep.seconds > grace)) {
    const why = `must be non-negative and less than terminationGracePeriodSeconds (${grace})`;
    errors.invalid(`${field}.sleep`, sleep.seconds, why);
  }
  let count = 0;
  for (const key of HANDLERS) {
    if (handler[key] && ++count > 1)
      errors.forbidden(`${field}.${key}`, "may not specify more than 1 handler type");
  }
}

function validateHttpGet(action: HTTPGetAction, field: string, errors: FieldErrors): void {
  const { scheme = "", protocol, host } = action;
  errors.requiredString(action, "path", field);
  errors.portNumberOrName(`${field}.port`, action.port);
  if (scheme !== "HTTP" && scheme !== "HTTPS")
    errors.notSupported(`${field}.scheme`, scheme, ["HTTP", "HTTPS"]);
  action.httpHeaders?.forEach(({ name }) => {
    errors.string(`${field}.httpHeaders`, name, checkHttpHeaderName);
  });
  if (protocol === undefined) return;
  errors.oneOf(action, "protocol", field, ["HTTP1", "HTTP2"], POINTER);
  if (protocol !== "HTTP2") return;
  if (scheme !== "HTTP") errors.invalid(`${field}.protocol`, protocol, "is only supported with HTTP (H2C)");
  else if (host) errors.invalid(`${field}.host`, host, 'must be empty when `protocol` is "HTTP2"');
}
