/** How a front door behaves, and how that goes to another process: as a whole. */

import type { AdmissionSettings } from "@quorate/admission";
import type {
  AccessSettings,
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
import type { RuntimeConfig } from "./served-schema.ts";

/** How a front door behaves: plain data, the same in every process that serves. */
export interface FrontDoorSettings {
  /** Port 0 takes a free one. */
  readonly listen: { readonly host: string; readonly port: number };
  readonly tls: TlsMaterial;
  readonly rules?: ServingRules;
  /** Versions that are served otherwise than by default. */
  readonly runtimeConfig?: RuntimeConfig;
  /** Both ends belong to it; absent: 30000 to 32767. */
  readonly nodePorts?: { readonly first: number; readonly last: number };
  /** Makes and takes tokens of service accounts; absent: none. */
  readonly serviceAccounts?: ServiceAccountKeys & ServiceAccountIssuer;
  readonly access?: AccessSettings;
  /** Tells this server apart from the others of its cluster. */
  readonly serverId?: string;
  /** How requests are forwarded to other servers. */
  readonly proxying?: ProxySettings;
  /** Through which proxy nodes, pods and services are reached; absent: directly. */
  readonly egress?: EgressSettings;
  readonly kubelets?: KubeletSettings;
  /** Where traces go; absent: nowhere. */
  readonly tracing?: TracingSettings;
  readonly serviceRanges: string;
  readonly admission?: AdmissionSettings;
  readonly eventTtlSeconds?: number;
  readonly keyPrefix?: string;
  readonly limits?: Partial<Limits>;
  readonly servesCbor?: boolean;
  /** The live page. */
  readonly servesPage?: boolean;
}

/** Complete by its type: a new setting can't be forgotten on the way. */
const NAMES: Readonly<Record<keyof FrontDoorSettings, true>> = {
  listen: true,
  tls: true,
  rules: true,
  runtimeConfig: true,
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
  limits: true,
  servesCbor: true,
  servesPage: true,
};

/** The settings alone, which can be sent, of a value that has more to it. */
export function frontDoorSettings(of: FrontDoorSettings): FrontDoorSettings {
  const entries = Object.keys(NAMES).map((name) => [name, of[name as keyof FrontDoorSettings]]);
  return Object.fromEntries(entries.filter(([, value]) => value !== undefined)) as FrontDoorSettings;
}
