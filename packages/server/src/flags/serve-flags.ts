/**
 * The flags of `quorate serve`: kube-apiserver's names for the API server, etcd's for membership and the
 * store, with their meanings and defaults. A flag is listed only once what it controls exists; any other is
 * rejected.
 */

import { DEFAULT_LIMITS } from "@quorate/apiserver/limits";
import { CONTROLLER_NAMES } from "@quorate/controllers/controller-selection";
import { formatDuration } from "@quorate/object";
import { DEFAULT_SERVICE_RANGE } from "@quorate/registry/service-address";
import { STORE_DEFAULTS } from "@quorate/registry/store-defaults";
import { type Command, Option } from "commander";
import { API_WORKERS_MAX } from "../workers/workers-plan.ts";
import { type AccessFlags, AUDIT_FLAGS } from "./access-flags.ts";
import { ADMISSION_FLAGS, type AdmissionFlags } from "./admission-flags.ts";
import { addApiserverFlags } from "./apiserver-flags.ts";
import { AUTHENTICATION_FLAGS, type AuthenticationFlags } from "./authentication-flags.ts";
import { AUTHORIZATION_FLAGS } from "./authorization-flags.ts";
import { BACKUP_FLAGS, type BackupFlags } from "./backup-flags.ts";
import { DIAGNOSTICS_FLAGS, type DiagnosticsFlags } from "./diagnostics-flags.ts";
import { ENCRYPTION_FLAGS } from "./encryption-flags.ts";
import type { FlagRow } from "./flag-rows.ts";
import {
  addressRanges,
  boolean,
  duration,
  fraction,
  integer,
  ipAddress,
  list,
  oneOf,
  port,
  sparseList,
  texts,
} from "./flag-values.ts";
import { acceptGoSpellings } from "./go-spellings.ts";
import { KUBELET_FLAGS, type KubeletFlags } from "./kubelet-flags.ts";
import { JOIN_FLAGS, type JoinFlags, LOG_FLAGS, MEMBER_FLAGS } from "./member-flags.ts";
import { PROXY_FLAGS, type ProxyFlags } from "./proxy-flags.ts";
import {
  type PortRange,
  portRange,
  portRangeText,
  SERVING_FLAGS,
  type ServingFlags,
} from "./serving-flags.ts";

/** The parsed flags, as commander returns them. */
export interface ServeFlags
  extends AccessFlags,
    AdmissionFlags,
    AuthenticationFlags,
    BackupFlags,
    DiagnosticsFlags,
    JoinFlags,
    KubeletFlags,
    ProxyFlags,
    ServingFlags {
  readonly name: string;
  readonly dataDir?: string;
  readonly bindAddress: string;
  readonly securePort: number;
  readonly advertiseAddress?: string;
  readonly advertisePort: number;
  readonly externalHostname?: string;
  readonly clientCaFile?: string;
  readonly certDir?: string;
  readonly tlsCertFile?: string;
  readonly tlsPrivateKeyFile?: string;
  readonly serviceAccountKeyFile?: string[];
  readonly serviceAccountSigningKeyFile?: string;
  readonly serviceClusterIpRange: string;
  readonly rootCaFile?: string;
  readonly controllers: string[];
  readonly enableGarbageCollector: boolean;
  readonly endpointReconcilerType: "lease" | "master-count" | "none";
  /** Milliseconds, as every duration here. */
  readonly eventTtl: number;
  readonly requestTimeout: number;
  readonly minRequestTimeout: number;
  readonly maxRequestsInflight: number;
  readonly maxMutatingRequestsInflight: number;
  readonly enablePriorityAndFairness: boolean;
  readonly maxRequestMemory: number;
  readonly slowRequestThreshold: number;
  readonly goawayChance: number;
  readonly shutdownDelayDuration: number;
  readonly shutdownSendRetryAfter: boolean;
  readonly shutdownWatchTerminationGracePeriod: number;
  readonly ui: boolean;
  readonly featureGates: readonly string[];
  readonly kubernetesVersion?: string;
  readonly emulatedVersion?: string;
  readonly minCompatibilityVersion?: string;
  readonly emulationForwardCompatible?: boolean;
  readonly runtimeConfigEmulationForwardCompatible?: boolean;
  readonly apiWorkers: number;
  readonly etcdPrefix: string;
  readonly etcdCompactionInterval: number;
  readonly etcdServers?: string[];
  readonly etcdServersOverrides?: string[];
  readonly etcdCafile?: string;
  readonly etcdCertfile?: string;
  readonly etcdKeyfile?: string;
  readonly initialCluster?: string;
  readonly initialClusterState: "new" | "existing";
  readonly initialClusterToken: string;
  readonly promoteWhenReady: boolean;
  readonly listenPeerUrls: string[];
  readonly initialAdvertisePeerUrls?: string[];
  readonly peerCertFile?: string;
  readonly peerKeyFile?: string;
  readonly peerTrustedCaFile?: string;
  readonly listenClientUrls?: string[];
  readonly advertiseClientUrls?: string[];
  readonly certFile?: string;
  readonly keyFile?: string;
  readonly trustedCaFile?: string;
  readonly clientCertAuth: boolean;
  readonly heartbeatInterval: number;
  readonly electionTimeout?: number;
  readonly snapshotCount: number;
  readonly quotaBackendBytes: number;
  readonly loggingFormat?: "json" | "text";
  readonly logLevel?: string;
  readonly v?: number;
}

const API_FLAGS: readonly FlagRow[] = [
  ["--bind-address <ip>", "address to listen on", ipAddress, "0.0.0.0"],
  ["--secure-port <port>", "port to listen on", port, 6443],
  [
    "--advertise-address <ip>",
    "address at which clients reach this member (default: the bind address, or that of the default route)",
    ipAddress,
  ],
  [
    "--advertise-port <port>",
    "port in the kubernetes Service's endpoints, as in k3s (0: --secure-port)",
    integer(0, 65_535),
    0,
  ],
  ["--external-hostname <host>", "host in OpenID discovery and /api (default: --advertise-address)"],
  [
    "--client-ca-file <file>",
    "CA bundle that verifies client certificates (mTLS): CN is the user, O are the groups",
  ],
  ["--cert-dir <folder>", "directory with apiserver.crt and apiserver.key, if --tls-cert-file is not given"],
  ["--tls-cert-file <file>", "serving certificate (default: generated in the data directory)"],
  ["--tls-private-key-file <file>", "private key of --tls-cert-file"],
  ["--service-account-key-file <files>", "keys that verify service-account tokens", list],
  ["--service-account-signing-key-file <file>", "key that signs service-account tokens"],
  [
    "--service-cluster-ip-range <ranges>",
    "CIDRs of Service cluster IPs",
    addressRanges,
    DEFAULT_SERVICE_RANGE,
  ],
  ["--root-ca-file <file>", "published as kube-root-ca.crt in every namespace (default: --client-ca-file)"],
  ...ADMISSION_FLAGS,
  [
    "--endpoint-reconciler-type <type>",
    "lease, or none to not reconcile the endpoints of the kubernetes Service",
    oneOf("lease", "master-count", "none"),
    "lease",
  ],
  ["--event-ttl <duration>", "how long Events are retained", duration, STORE_DEFAULTS.eventTtlSeconds * 1000],
  ["--request-timeout <duration>", "timeout of a request", duration, DEFAULT_LIMITS.requestTimeoutMs],
  [
    "--min-request-timeout <seconds>",
    "minimum timeout of a watch; each gets a random one up to twice as long",
    integer(0),
    DEFAULT_LIMITS.minRequestTimeoutSeconds,
  ],
  [
    "--enable-priority-and-fairness [boolean]",
    "enable API Priority and Fairness (APF); false: only the two in-flight limits apply",
    boolean,
    true,
  ],
  [
    "--max-requests-inflight <number>",
    "maximum read-only requests in flight; APF shares the sum of both limits as seats",
    integer(0),
    DEFAULT_LIMITS.readingInFlightMax,
  ],
  [
    "--max-mutating-requests-inflight <number>",
    "maximum mutating requests in flight (both 0: no limit)",
    integer(0),
    DEFAULT_LIMITS.mutatingInFlightMax,
  ],
  [
    "--max-request-memory <bytes>",
    "memory limit of requests in flight (0: a quarter of the machine's, at most 4 GiB)",
    integer(0),
    0,
  ],
  [
    "--slow-request-threshold <duration>",
    "requests at least this slow are recorded for quorate why (0: all)",
    duration,
    DEFAULT_LIMITS.slowRequestMs,
  ],
  [
    "--goaway-chance <part>",
    "probability of a GOAWAY after an HTTP/2 request, which rebalances clients",
    fraction(0.02),
    0,
  ],
  ["--ui [boolean]", "serve the live page at /ui; quorate ui prints a login link", boolean, true],
  ["--kubernetes-version <version>", "the Kubernetes release to be, such as 1.35 (default: 1.37)"],
  [
    "--emulated-version <version>",
    "serve the feature gates and resources of this earlier release, as during an upgrade",
  ],
  [
    "--min-compatibility-version <version>",
    "the oldest release that a rollback must reach (default: the one before the emulated version)",
  ],
  [
    "--emulation-forward-compatible [boolean]",
    "also serve the later beta and GA versions of each resource of the emulated version",
    boolean,
  ],
  [
    "--runtime-config-emulation-forward-compatible [boolean]",
    "let --runtime-config enable API versions that are later than the emulated version",
    boolean,
  ],
  [
    "--feature-gates <list>",
    "Kubernetes feature gates to enable or disable: Name=true,Other=false, AllAlpha=true, AllBeta=true",
    sparseList,
    [],
  ],
  [
    "--api-workers <number>",
    "number of processes that serve the API, for machines with many cores (1: the member's own)",
    integer(1, API_WORKERS_MAX),
    1,
  ],
  ["--shutdown-delay-duration <duration>", "time to keep serving while /readyz fails", duration, 0],
  [
    "--shutdown-send-retry-after [boolean]",
    "keep the port open while requests drain; new ones get a 429",
    boolean,
    false,
  ],
  [
    "--shutdown-watch-termination-grace-period <duration>",
    "time over which watches are ended at shutdown, at least 200 a second (0: at once)",
    duration,
    0,
  ],
  ["--etcd-prefix <prefix>", "key prefix of all objects", undefined, STORE_DEFAULTS.root],
  [
    "--etcd-compaction-interval <duration>",
    "interval between compactions of the store's history (0: never)",
    duration,
    300_000,
  ],
];

const EXTERNAL_FLAGS: readonly FlagRow[] = [
  ["--etcd-servers <urls>", "endpoints of an external etcd, like https://10.0.0.1:2379", list],
  [
    "--etcd-servers-overrides <list>",
    "other stores for built-in resources, like /events#https://a:2379;https://b:2379",
    sparseList,
  ],
  ["--etcd-cafile <file>", "CA bundle that verifies etcd"],
  ["--etcd-certfile <file>", "client certificate for mTLS to etcd"],
  ["--etcd-keyfile <file>", "private key of --etcd-certfile"],
];

const CONTROLLER_FLAGS: readonly FlagRow[] = [
  [
    "--controllers <names>",
    "controllers to run; * for all, -name disables one; those not named pause beside a " +
      `kube-controller-manager: ${CONTROLLER_NAMES.join(", ")}`,
    list,
    ["*"],
  ],
  [
    "--enable-garbage-collector [boolean]",
    "false: as --controllers=-garbage-collector-controller",
    boolean,
    true,
  ],
];

const NS_PER_MS = 1e6;

/** A list that may be given several times; it replaces the default. */
function listAfter(
  parse: typeof list,
  initial: unknown,
): (text: string, before: string[] | undefined) => string[] {
  return (text, before) =>
    parse === list && text === "" ? (before ?? []) : parse(text, before, before === initial);
}

/** Compat: scripts write `--feature-gates=` or `--oidc-ca-file=` for no value. It counts as not given. */
function ignoreEmpty(command: Command, option: Option): void {
  const name = option.attributeName();
  command.on(`option:${option.name()}`, () => {
    if (command.getOptionValue(name).length === 0) command.setOptionValue(name, option.defaultValue);
  });
}

/** The flags that have an effect, under the headings of --help. */
export const SERVE_FLAG_GROUPS: readonly (readonly [string, readonly FlagRow[]])[] = [
  ["API server flags:", API_FLAGS],
  ["Serving flags:", SERVING_FLAGS],
  ["Authentication flags:", AUTHENTICATION_FLAGS],
  ["Authorization flags:", AUTHORIZATION_FLAGS],
  ["Audit flags:", AUDIT_FLAGS],
  ["API aggregation and proxy flags:", PROXY_FLAGS],
  ["Encryption flags:", ENCRYPTION_FLAGS],
  ["Kubelet flags (for exec, attach, logs and port-forward):", KUBELET_FLAGS],
  ["Controller flags (as kube-controller-manager's):", CONTROLLER_FLAGS],
  ["External etcd flags (instead of the built-in store):", EXTERNAL_FLAGS],
  ["Member and store flags (as etcd's):", MEMBER_FLAGS],
  ["Continuous backup flags:", BACKUP_FLAGS],
  ["Join and arbiter flags:", JOIN_FLAGS],
  ["Profiling and metrics flags:", DIAGNOSTICS_FLAGS],
  ["Log flags:", LOG_FLAGS],
];

/** Adds every flag to the command, in the groups that --help shows. */
export function addServeFlags(command: Command): Command {
  for (const [heading, rows] of SERVE_FLAG_GROUPS) {
    for (const [flags, description, parse, initial] of rows) {
      const option = new Option(flags, description).helpGroup(heading);
      if (parse === list || parse === texts) {
        option.argParser(listAfter(parse as typeof list, initial));
      } else if (parse) option.argParser(parse as (text: string) => unknown);
      if (parse === duration && initial !== undefined)
        option.default(initial, formatDuration((initial as number) * NS_PER_MS));
      else if (parse === portRange) option.default(initial, portRangeText(initial as PortRange));
      else if (initial !== undefined) option.default(initial);
      command.addOption(option);
      // Safety: an empty --data-dir is the current directory, where a member may have its data.
      const isOptionalString = !parse && initial === undefined && rows !== MEMBER_FLAGS;
      // Compat: an empty --admission-control enables no plugin, which is how kwokctl turns admission off.
      const isList = (parse === list || parse === sparseList) && option.long !== "--admission-control";
      if (isList || isOptionalString) ignoreEmpty(command, option);
    }
  }
  return acceptGoSpellings(addApiserverFlags(command));
}
