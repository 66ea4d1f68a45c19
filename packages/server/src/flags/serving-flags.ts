/**
 * The serving flags of `quorate serve`: TLS, CORS, --runtime-config, tracing and node ports. Names, defaults
 * and validation are kube-apiserver's.
 */

import { resolve } from "node:path";
import { createSecureContext } from "node:tls";
import type { ServingRules } from "@quorate/apiserver";
import { CodedError, lookupTable } from "@quorate/base";
import type { NamedKeyPairFiles } from "@quorate/cluster-pki/read-pem";
import { STORE_DEFAULTS } from "@quorate/registry/store-defaults";
import { offeredSuites, openSslSuite } from "@quorate/store-server/tls-config";
import { InvalidArgumentError } from "commander";
import type { MemberOptions } from "../member/member-options.ts";
import type { FlagRow } from "./flag-rows.ts";
import { boolean, integer, list, texts } from "./flag-values.ts";

/** Inclusive. */
export type PortRange = NonNullable<MemberOptions["apiServer"]["nodePorts"]>;

/** The parsed flags, as commander returns them. */
export interface ServingFlags {
  readonly tlsMinVersion?: string;
  readonly tlsCipherSuites?: string[];
  readonly tlsCurvePreferences?: string[];
  readonly strictTransportSecurityDirectives?: string[];
  readonly tlsSniCertKey?: string[];
  readonly disableHttp2Serving: boolean;
  readonly http2MaxStreamsPerConnection: number;
  readonly maxConnectionBytesPerSec: number;
  readonly permitPortSharing: boolean;
  readonly corsAllowedOrigins?: string[];
  readonly runtimeConfig?: string[];
  readonly tracingConfigFile?: string;
  readonly serviceNodePortRange: PortRange;
  readonly kubernetesServiceNodePort: number;
}

const VERSIONS: Readonly<Record<string, NonNullable<ServingRules["minVersion"]>>> = lookupTable({
  VersionTLS10: "TLSv1",
  VersionTLS11: "TLSv1.1",
  VersionTLS12: "TLSv1.2",
  VersionTLS13: "TLSv1.3",
});
/** Cipher suites that kube-apiserver knows and OpenSSL has removed. */
const FORMER_SUITES: ReadonlySet<string> = new Set([
  "TLS_RSA_WITH_RC4_128_SHA",
  "TLS_RSA_WITH_3DES_EDE_CBC_SHA",
  "TLS_ECDHE_ECDSA_WITH_RC4_128_SHA",
  "TLS_ECDHE_RSA_WITH_RC4_128_SHA",
  "TLS_ECDHE_RSA_WITH_3DES_EDE_CBC_SHA",
]);
/** HTTP/2 requires one of them. */
const HTTP2_SUITE = /^TLS_ECDHE_(RSA|ECDSA)_WITH_AES_128_GCM_SHA256$/;
/** OpenSSL's names of TLS's named groups, by IANA's numbers. */
const CURVES: ReadonlyMap<string, string> = new Map([
  ["23", "P-256"],
  ["24", "P-384"],
  ["25", "P-521"],
  ["29", "X25519"],
  ["4587", "SecP256r1MLKEM768"],
  ["4588", "X25519MLKEM768"],
  ["4589", "SecP384r1MLKEM1024"],
]);
const PORT_MAX = 65_535;

function tlsVersion(text: string): string {
  if (Object.hasOwn(VERSIONS, text)) return text;
  const known = Object.keys(VERSIONS).join(", ");
  throw new InvalidArgumentError(`unknown tls version ${JSON.stringify(text)}. It must be one of ${known}.`);
}

/** Names of suites as Go has them; may be given several times. */
function cipherSuites(text: string, before: readonly string[] | undefined): string[] {
  const names = list(text, before);
  const unknown = names.find((name) => !FORMER_SUITES.has(name) && openSslSuite(name) === undefined);
  if (unknown === undefined) return names;
  throw new InvalidArgumentError(`Cipher suite ${unknown} not supported or doesn't exist.`);
}

/** Numbers of key exchanges, as OpenSSL's names. */
function curves(text: string, before: readonly string[] = []): string[] {
  const names = list(text, undefined).map((id) => {
    const ecdhCurve = CURVES.get(id);
    if (!ecdhCurve) throw new InvalidArgumentError(`${id} is none of ${[...CURVES.keys()].join(", ")}.`);
    try {
      createSecureContext({ ecdhCurve });
    } catch {
      throw new InvalidArgumentError(`This Node does not have ${id} (${ecdhCurve}): use a newer one.`);
    }
    return ecdhCurve;
  });
  return [...new Set([...before, ...names])];
}

/** Those of RFC 6797, and `preload`. */
function transportDirectives(text: string, before: readonly string[] | undefined): string[] {
  const directives = list(text, before);
  if (directives.every((one) => /^(max-age=\d+|includeSubDomains|preload)$/.test(one))) return directives;
  throw new InvalidArgumentError("Each must be max-age=<seconds>, includeSubDomains or preload.");
}

/** As the flag takes it. */
export function portRangeText({ first, last }: PortRange): string {
  return `${first}-${last}`;
}

/** `30000-32767`, `30000+100` or one port. */
export function portRange(text: string): PortRange {
  const [, from = "", sign = "", to = ""] = /^\s*(\d+)(?:([-+])(\d+))?\s*$/.exec(text) ?? [];
  if (from === "") throw new InvalidArgumentError("It must be a range like 30000-32767.");
  const first = Number(from);
  const last = sign === "" ? first : sign === "-" ? Number(to) : first + Number(to);
  if (first > PORT_MAX || last > PORT_MAX) {
    throw new InvalidArgumentError(`The port range cannot be greater than ${PORT_MAX}.`);
  }
  if (last < first) throw new InvalidArgumentError("Its end cannot be less than its start.");
  if (first === 0) throw new InvalidArgumentError("It must begin at 1 or above.");
  return { first, last };
}

/** Listed under a heading of their own. */
export const SERVING_FLAGS: readonly FlagRow[] = [
  ["--tls-min-version <version>", "VersionTLS12 (the default), VersionTLS13, or an older one", tlsVersion],
  [
    "--tls-cipher-suites <names>",
    "cipher suites up to TLS 1.2 by Go name, like TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256 (default: Node's)",
    cipherSuites,
  ],
  [
    "--tls-sni-cert-key <files>",
    "SNI certificate and key: a.crt,a.key or a.crt,a.key:*.example.com,example.com",
    texts,
  ],
  [
    "--tls-curve-preferences <numbers>",
    "TLS key exchange groups by IANA number, like 29,23 (default: Node's)",
    curves,
  ],
  [
    "--strict-transport-security-directives <list>",
    "directives of the HSTS header, like max-age=31536000,includeSubDomains",
    transportDirectives,
  ],
  ["--disable-http2-serving [boolean]", "serve HTTP/1.1 alone", boolean, false],
  [
    "--http2-max-streams-per-connection <number>",
    "concurrent requests of one connection (0: 100)",
    integer(0, 2 ** 31 - 1),
    0,
  ],
  [
    "--max-connection-bytes-per-sec <bytes>",
    "bandwidth of each exec, attach, port-forward and upgraded proxy connection (0: no limit)",
    integer(0),
    0,
  ],
  ["--permit-port-sharing [boolean]", "bind with SO_REUSEPORT (Linux, Node 22.12 or newer)", boolean, false],
  [
    "--cors-allowed-origins <patterns>",
    "allowed CORS origins as regular expressions, like //example\\.com(:|$)",
    list,
  ],
  [
    "--runtime-config <list>",
    "API versions to enable or disable: api/beta=true, batch/v1=false, apps/v1/deployments=false",
    list,
  ],
  ["--tracing-config-file <file>", "OpenTelemetry tracing of requests (TracingConfiguration)"],
  [
    "--service-node-port-range <range>",
    "port range of NodePort Services",
    portRange,
    STORE_DEFAULTS.nodePorts,
  ],
  [
    "--kubernetes-service-node-port <port>",
    "node port of the kubernetes Service (0: none)",
    integer(0, PORT_MAX),
    0,
  ],
];

function badFlags(message: string): never {
  throw new CodedError("BAD_FLAGS", message);
}

/** Throws BAD_FLAGS where the `kubernetes` service is to have a port that no service can have. */
export function nodePortsOf({
  serviceNodePortRange: range,
  kubernetesServiceNodePort,
}: ServingFlags): PortRange {
  const port = kubernetesServiceNodePort;
  if (port !== 0 && (port < range.first || port > range.last)) {
    const text = portRangeText(range);
    badFlags(`--kubernetes-service-node-port ${port} is not in --service-node-port-range ${text}`);
  }
  return range;
}

/** Throws BAD_FLAGS with kube-apiserver's messages. */
export function namedServingOf({ tlsSniCertKey = [] }: ServingFlags): readonly NamedKeyPairFiles[] {
  return tlsSniCertKey.map((text) => {
    const fail = (why: string) => badFlags(`--tls-sni-cert-key ${text}: ${why}`);
    const colon = text.indexOf(":");
    const [files, names] =
      colon < 0 ? [text, undefined] : [text.slice(0, colon), text.slice(colon + 1).trim()];
    if (names === "") fail("empty names list is not allowed");
    const [certificate = "", key = "", ...more] = files.split(",").map((file) => file.trim());
    if (certificate === "" || key === "" || more.length > 0) {
      fail("expected comma separated certificate and key file paths");
    }
    return {
      certFile: resolve(certificate),
      keyFile: resolve(key),
      names: names === undefined ? undefined : names.split(",").map((name) => name.trim()),
    };
  });
}

/** Throws BAD_FLAGS naming flag and fix; `warn` is called for suites that OpenSSL has removed. */
export async function servingRulesOf(
  flags: ServingFlags,
  warn: (text: string) => void,
): Promise<ServingRules> {
  const { tlsMinVersion, corsAllowedOrigins, disableHttp2Serving: isHttp1Only } = flags;
  const minVersion = tlsMinVersion === undefined ? undefined : VERSIONS[tlsMinVersion];
  const ciphers = ciphersOf(flags, warn);
  if (corsAllowedOrigins) await checkOrigins(corsAllowedOrigins);
  // OpenSSL serves the versions before 1.2 at its lowest level of security alone.
  const isOld = minVersion === "TLSv1" || minVersion === "TLSv1.1";
  const chosen = isOld ? `${ciphers ?? "DEFAULT"}:@SECLEVEL=0` : ciphers;
  return {
    minVersion,
    ciphers: chosen,
    curves: flags.tlsCurvePreferences?.join(":") || undefined,
    transportSecurity: flags.strictTransportSecurityDirectives?.join("; "),
    isHttp1Only,
    sharesPort: flags.permitPortSharing && canSharePort(warn),
    corsOrigins: corsAllowedOrigins,
  };
}

function canSharePort(warn: (text: string) => void): boolean {
  const [major = 0, minor = 0] = process.versions.node.split(".").map(Number);
  const can = process.platform === "linux" && (major > 23 || (major === 22 && minor >= 12));
  if (!can) warn("--permit-port-sharing has no effect: it needs Linux, and Node 22.12 or newer");
  return can;
}

function ciphersOf(flags: ServingFlags, warn: (text: string) => void): string | undefined {
  const { tlsCipherSuites: names, tlsMinVersion, disableHttp2Serving } = flags;
  if (names === undefined) return undefined;
  const former = names.filter((name) => FORMER_SUITES.has(name));
  if (former.length > 0) warn(`--tls-cipher-suites: OpenSSL no longer has ${former.join(", ")}`);
  const isHttp2 = !disableHttp2Serving && tlsMinVersion !== "VersionTLS13";
  if (isHttp2 && !names.some((name) => HTTP2_SUITE.test(name))) {
    badFlags(
      "--tls-cipher-suites lacks what HTTP/2 needs: add TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256 or " +
        "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256, or give --disable-http2-serving",
    );
  }
  return offeredSuites(names.flatMap((name) => openSslSuite(name) ?? []));
}

/** Patterns must name whole hosts: "example.com" would let evil-example.com.org in. */
async function checkOrigins(patterns: readonly string[]): Promise<void> {
  const { originProblem } = await import("@quorate/apiserver");
  for (const pattern of patterns) {
    const fail = (why: string) =>
      badFlags(`--cors-allowed-origins has an invalid regular expression: ${why}`);
    const problem = await originProblem(pattern);
    if (problem !== undefined) fail(problem);
    if (/\^|\/\//.test(pattern) && /[$:]/.test(pattern)) continue;
    const example = "'//example\\.com(:|$)'";
    fail(`${pattern} does not pin to start/end of host in the origin header, as ${example} does`);
  }
}
