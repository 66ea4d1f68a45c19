/** The settings of an API server, and how they are sent to an API worker process. */

import type { AdmissionSettings } from "@quorate/admission";
import type {
  AccessSettings,
  DiagnosticsSettings,
  EgressSettings,
  KubeletSettings,
  Limits,
  ProxySettings,
  ServingRules,
  TlsMaterial,
} from "@quorate/apiserver";
import type { ServiceAccountIssuer } from "@quorate/auth";
import type { ServiceAccountKeys } from "@quorate/cluster-pki/read-credentials";
import type { TracingSettings } from "../tracing/open-tracing.ts";
import type { ServedApi } from "./served-schema.ts";

/** How an API server behaves: plain data, the same in every process that serves. */
export interface ApiServerSettings extends ServedApi {
  /** Port 0 picks a free one. */
  readonly listen: { readonly host: string; readonly port: number };
  /** What discovery advertises to clients; absent: the listening address. */
  readonly externalHost?: string;
  readonly diagnostics?: DiagnosticsSettings;
  readonly tls: TlsMaterial;
  readonly rules?: ServingRules;
  /** Inclusive; absent: 30000 to 32767. */
  readonly nodePorts?: { readonly first: number; readonly last: number };
  /** Issues and verifies service account tokens; absent: none. */
  readonly serviceAccounts?: ServiceAccountKeys & ServiceAccountIssuer;
  readonly access?: AccessSettings;
  /** Unique among the API servers of the cluster. */
  readonly serverId?: string;
  /** API aggregation and the proxy subresources. */
  readonly proxying?: ProxySettings;
  /** Through which proxy nodes, pods and services are reached; absent: directly. */
  readonly egress?: EgressSettings;
  readonly kubelets?: KubeletSettings;
  /** OpenTelemetry tracing; absent: off. */
  readonly tracing?: TracingSettings;
  readonly serviceRanges: string;
  readonly admission?: AdmissionSettings;
  readonly eventTtlSeconds?: number;
  readonly keyPrefix?: string;
  /** For each store of --etcd-servers-overrides, its resources as `group/resource`. */
  readonly overriddenResources?: readonly (readonly string[])[];
  readonly limits?: Partial<Limits>;
  /** The file of --deprecated-api-log; absent: none. */
  readonly deprecatedApiLog?: string | undefined;
  /** The live page. */
  readonly servesPage?: boolean;
  /** The CA bundles of the member's etcd and peer ports, by flag. These ports ignore revocations. */
  readonly storeCaFiles?: Readonly<Record<string, string>>;
}

/** The type forces every setting to be listed, so a new one always reaches the workers. */
const NAMES: Readonly<Record<keyof ApiServerSettings, true>> = {
  listen: true,
  externalHost: true,
  diagnostics: true,
  tls: true,
  rules: true,
  runtimeConfig: true,
  featureGates: true,
  emulationForwardCompatible: true,
  runtimeConfigEmulationForwardCompatible: true,
  nodePorts: true,
  serviceAccounts: true,
  access: true,
  serverId: true,
  proxying: true,
  egress: true,
  kubelets: true,
  tracing: true,
  serviceRanges: true,
  admission: true,
  eventTtlSeconds: true,
  keyPrefix: true,
  overriddenResources: true,
  limits: true,
  deprecatedApiLog: true,
  servesPage: true,
  storeCaFiles: true,
};

/** Picks the settings, which can be sent to another process, out of a larger object. */
export function pickApiServerSettings(of: ApiServerSettings): ApiServerSettings {
  const entries = Object.keys(NAMES).map((name) => [name, of[name as keyof ApiServerSettings]]);
  return Object.fromEntries(entries.filter(([, value]) => value !== undefined)) as ApiServerSettings;
}
