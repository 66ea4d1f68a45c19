/**
 * The Pod Security Standards: which checks each level makes, as of which version of Kubernetes 1. A version
 * that is newer than the newest change has the checks of that one.
 */
import { BoundedCache } from "@quorate/base";
import * as baseline from "./baseline-checks.ts";
import type { PodCheck, PodUnderCheck, Violation } from "./pod-under-check.ts";
import * as restricted from "./restricted-checks.ts";
import type { LevelVersion } from "./security-policy.ts";

interface StandardCheck {
  readonly name: string;
  /** The check as of a minor version, oldest first. */
  readonly since: readonly (readonly [minor: number, check: PodCheck])[];
  /** The check of `baseline` that it replaces in `restricted`. */
  readonly instead?: string;
}

const SYSCTLS_0 = [
  ...["kernel.shm_rmid_forced", "net.ipv4.ip_local_port_range", "net.ipv4.tcp_syncookies"],
  ...["net.ipv4.ping_group_range", "net.ipv4.ip_unprivileged_port_start"],
];
const SYSCTLS_27 = [...SYSCTLS_0, "net.ipv4.ip_local_reserved_ports"];
const SYSCTLS_29 = [
  ...SYSCTLS_27,
  ...["net.ipv4.tcp_keepalive_time", "net.ipv4.tcp_fin_timeout"],
  ...["net.ipv4.tcp_keepalive_intvl", "net.ipv4.tcp_keepalive_probes"],
];
const SYSCTLS_32 = [...SYSCTLS_29, "net.ipv4.tcp_rmem", "net.ipv4.tcp_wmem"];
const SYSCTLS_37 = [...SYSCTLS_32, "net.ipv4.tcp_slow_start_after_idle", "net.ipv4.tcp_notsent_lowat"];

/** In the order in which messages name what they find. */
const BASELINE: readonly StandardCheck[] = [
  { name: "appArmorProfile", since: [[0, baseline.appArmorProfile]] },
  { name: "capabilities", since: [[0, baseline.capabilitiesBaseline]] },
  { name: "hostNamespaces", since: [[0, baseline.hostNamespaces]] },
  { name: "hostPathVolumes", since: [[0, baseline.hostPathVolumes]] },
  { name: "hostPorts", since: [[0, baseline.hostPorts]] },
  { name: "hostProbesAndHostLifecycle", since: [[34, baseline.hostProbesAndLifecycle]] },
  { name: "privileged", since: [[0, baseline.privileged]] },
  {
    name: "procMount",
    since: [
      [0, baseline.procMount],
      [35, restricted.exceptInUserNamespace(baseline.procMount)],
    ],
  },
  {
    name: "seLinuxOptions",
    since: [
      [0, baseline.seLinuxOptions()],
      [31, baseline.seLinuxOptions("container_engine_t")],
    ],
  },
  {
    name: "seccompProfile",
    since: [
      [0, baseline.seccompAnnotations],
      [19, baseline.seccompBaseline],
    ],
  },
  {
    name: "sysctls",
    since: [
      [0, baseline.sysctls(SYSCTLS_0)],
      [27, baseline.sysctls(SYSCTLS_27)],
      [29, baseline.sysctls(SYSCTLS_29)],
      [32, baseline.sysctls(SYSCTLS_32)],
      [37, baseline.sysctls(SYSCTLS_37)],
    ],
  },
  { name: "windowsHostProcess", since: [[0, baseline.windowsHostProcess]] },
];

/** Run after those of `baseline`. */
const RESTRICTED: readonly StandardCheck[] = [
  {
    name: "allowPrivilegeEscalation",
    since: [
      [8, restricted.privilegeEscalation],
      [25, restricted.exceptOnWindows(restricted.privilegeEscalation)],
    ],
  },
  {
    name: "capabilities",
    instead: "capabilities",
    since: [
      [22, restricted.capabilitiesRestricted],
      [25, restricted.exceptOnWindows(restricted.capabilitiesRestricted)],
    ],
  },
  { name: "procMount", instead: "procMount", since: [[35, baseline.procMount]] },
  { name: "restrictedVolumes", instead: "hostPathVolumes", since: [[0, restricted.restrictedVolumes]] },
  {
    name: "runAsNonRoot",
    since: [
      [0, restricted.runAsNonRoot],
      [35, restricted.exceptInUserNamespace(restricted.runAsNonRoot)],
    ],
  },
  {
    name: "runAsUser",
    since: [
      [23, restricted.runAsUser],
      [35, restricted.exceptInUserNamespace(restricted.runAsUser)],
    ],
  },
  {
    name: "seccompProfile",
    instead: "seccompProfile",
    since: [
      [19, restricted.seccompRestricted],
      [25, restricted.exceptOnWindows(restricted.seccompRestricted)],
    ],
  },
];

/**
 * All of a pod's violations of a level, in a fixed order; none for `privileged`. `newest` caps the version.
 */
export function violationsOf(
  requested: LevelVersion,
  pod: PodUnderCheck,
  newest = requested.minor,
): Violation[] {
  const violations: Violation[] = [];
  for (const check of checksOf(requested.level, Math.min(requested.minor, newest))) {
    const violation = check(pod);
    if (violation !== undefined) violations.push(violation);
  }
  return violations;
}

/** Bound: a namespace's label may name any version. */
const knownChecks = new BoundedCache<string, readonly PodCheck[]>(100);

function checksOf(level: LevelVersion["level"], minor: number): readonly PodCheck[] {
  if (level === "privileged") return [];
  const key = `${level}:${minor}`;
  let checks = knownChecks.get(key);
  if (checks !== undefined) return checks;
  const strict = level === "restricted" ? RESTRICTED.filter(({ since }) => since[0]![0] <= minor) : [];
  const replaced = strict.map(({ instead }) => instead);
  checks = [...BASELINE.filter(({ name }) => !replaced.includes(name)), ...strict].flatMap(
    ({ since }) => since.findLast(([first]) => first <= minor)?.[1] ?? [],
  );
  knownChecks.set(key, checks);
  return checks;
}
