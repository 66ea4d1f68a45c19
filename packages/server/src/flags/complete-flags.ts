/**
 * Turns the flags of `quorate serve` into MemberOptions. Flags that depend on each other are validated
 * together. What is missing is generated: certificates and a kubeconfig in the data directory, and a
 * single-member cluster.
 */

import { access } from "node:fs/promises";
import { isIPv6 } from "node:net";
import { join, resolve } from "node:path";
import { CodedError, ETCD_DEFAULTS } from "@quorate/base";
import { KUBERNETES } from "@quorate/base/kubernetes-version";
import {
  type ClusterCertificates,
  ensureClusterCertificates,
} from "@quorate/cluster-pki/cluster-certificates";
import { writeKubeconfig } from "@quorate/cluster-pki/kubeconfig";
import { findPkiFolder, SHARED_MARK } from "@quorate/cluster-pki/pki-folder";
import type { TlsFiles } from "@quorate/cluster-pki/read-pem";
import { selectControllers } from "@quorate/controllers/controller-selection";
import { isFile } from "@quorate/host/is-file";
import { LockedWriter } from "@quorate/host/locked-writer";
import { checkPortFree } from "@quorate/host/port-probe";
import { kubernetesServiceAddress } from "@quorate/registry/service-address";
import type { ExternalEtcd } from "@quorate/store-server/external-etcd";
import type { CredentialFiles, MemberOptions } from "../member/member-options.ts";
import type { ControllerSettings } from "../member/serve-api.ts";
import { readAuthenticationSettings, serviceAccountIssuerOf } from "./authentication-flags.ts";
import { readBackupFlags } from "./backup-flags.ts";
import { completeJoin, hostOf, httpsUrl, isWildcard, PEER_PORT } from "./complete-join.ts";
import { ownAddresses } from "./default-route.ts";
import { readRelease } from "./effective-version.ts";
import { kubeletFilesOf } from "./kubelet-flags.ts";
import { MEMBER_NAME } from "./member-name.ts";
import { proxyClientOf } from "./proxy-flags.ts";
import { readApiServerSettings } from "./read-api-server-settings.ts";
import { requiredFlagsOf } from "./required-flags.ts";
import type { ServeFlags } from "./serve-flags.ts";
import { namedServingOf } from "./serving-flags.ts";

function fail(message: string): never {
  throw new CodedError("BAD_FLAGS", message);
}

/** Both or none. */
function checkPair(one: [string, unknown], other: [string, unknown]): void {
  if ((one[1] === undefined) === (other[1] === undefined)) return;
  const [given, missing] = one[1] === undefined ? [other[0], one[0]] : [one[0], other[0]];
  fail(`${given} needs ${missing} beside it: give both, or none`);
}

function checkFlags(flags: ServeFlags): void {
  if (!MEMBER_NAME.test(flags.name)) {
    fail(`--name ${JSON.stringify(flags.name)} must be letters, digits, dots and dashes, at most 64 of them`);
  }
  checkPair(["--tls-cert-file", flags.tlsCertFile], ["--tls-private-key-file", flags.tlsPrivateKeyFile]);
  checkPair(["--peer-cert-file", flags.peerCertFile], ["--peer-key-file", flags.peerKeyFile]);
  checkPair(["--peer-cert-file", flags.peerCertFile], ["--peer-trusted-ca-file", flags.peerTrustedCaFile]);
  checkPair(
    ["--service-account-signing-key-file", flags.serviceAccountSigningKeyFile],
    ["--service-account-key-file", flags.serviceAccountKeyFile],
  );
  if (flags.serviceAccountSigningEndpoint && flags.serviceAccountKeyFile) {
    const file = "--service-account-signing-key-file and --service-account-key-file";
    fail(`--service-account-signing-endpoint has keys of its own: leave it out, or ${file}`);
  }
  checkExternal(flags);
  const { electionTimeout = ETCD_DEFAULTS.electionMs } = flags;
  if (electionTimeout < 5 * flags.heartbeatInterval) {
    fail(
      `--election-timeout ${electionTimeout} must be at least five times ` +
        `--heartbeat-interval ${flags.heartbeatInterval}`,
    );
  }
}

/** Several members need a common CA, so each can't generate its own. */
async function checkPeerCertificates(flags: ServeFlags, folder: string): Promise<void> {
  const { initialCluster, peerCertFile } = flags;
  if (!initialCluster?.includes(",") || peerCertFile || !/=https:/.test(initialCluster)) return;
  const [hasAuthority, hasItsKey, isShared] = await Promise.all(
    ["peer-ca.crt", "peer-ca.key", SHARED_MARK].map((name) =>
      access(join(folder, name)).then(
        () => true,
        () => false,
      ),
    ),
  );
  if (hasAuthority && (isShared || !hasItsKey)) return;
  fail(
    "--initial-cluster names several members over https: they need certificates of one CA. " +
      '"quorate certs" makes them for all; ' +
      "or give --peer-cert-file, --peer-key-file and --peer-trusted-ca-file",
  );
}

/** With an external etcd there is no replica, so the store flags are rejected. */
function checkExternal(flags: ServeFlags): void {
  checkPair(["--etcd-certfile", flags.etcdCertfile], ["--etcd-keyfile", flags.etcdKeyfile]);
  if (/^\/*$/.test(flags.etcdPrefix)) {
    fail(`--etcd-prefix ${JSON.stringify(flags.etcdPrefix)} names nothing: give one like /registry`);
  }
  const { etcdServers, etcdCafile, etcdCertfile, initialCluster, peerCertFile } = flags;
  if (readBackupFlags(flags) && etcdServers) {
    fail("--backup-url is for a member's own store: leave it out, or give it to the store of --etcd-servers");
  }
  if (!etcdServers) {
    const given = etcdCafile ? "--etcd-cafile" : etcdCertfile ? "--etcd-certfile" : undefined;
    if (given && !flags.etcdServersOverrides?.length) {
      fail(`${given} needs --etcd-servers beside it: without it the store is the member's own`);
    }
    return;
  }
  const own = initialCluster ? "--initial-cluster" : peerCertFile ? "--peer-cert-file" : undefined;
  if (own) fail(`${own} is for a member's own store: leave it out, or --etcd-servers`);
}

async function storeOverridesOf(flags: ServeFlags, warn: (text: string) => void) {
  if (!flags.etcdServersOverrides?.length) return undefined;
  const overrides = await (await import("./store-override-flags.ts")).readStoreOverrides(flags, warn);
  return overrides.map((override) => ({ ...override, ...externalStoreOf(flags, override.servers) }));
}

function externalStoreOf(flags: ServeFlags, servers: readonly string[]): ExternalEtcd {
  const { etcdCafile, etcdCertfile, etcdKeyfile } = flags;
  return {
    servers,
    caFile: etcdCafile ? resolve(etcdCafile) : undefined,
    certFile: etcdCertfile ? resolve(etcdCertfile) : undefined,
    keyFile: etcdKeyfile ? resolve(etcdKeyfile) : undefined,
  };
}

/** The etcd client listener; its TLS files default to the peer ones. */
function etcdClientsOf(flags: ServeFlags, peerTls: TlsFiles | undefined): MemberOptions["etcdClients"] {
  const { listenClientUrls, certFile, keyFile, trustedCaFile, clientCertAuth } = flags;
  checkPair(["--cert-file", certFile], ["--key-file", keyFile]);
  if (!listenClientUrls) {
    const given = certFile ? "--cert-file" : trustedCaFile ? "--trusted-ca-file" : undefined;
    if (given) fail(`${given} needs --listen-client-urls beside it`);
    return undefined;
  }
  const plain = listenClientUrls.find((url) => url.startsWith("http:"));
  if (plain && clientCertAuth) {
    fail(
      `--listen-client-urls ${plain} would let everyone read and write all objects: use https, ` +
        "or say --client-cert-auth=false",
    );
  }
  const keyPair = certFile ? { certFile, keyFile: keyFile! } : peerTls;
  const caFile = trustedCaFile ?? peerTls?.caFile;
  if (!keyPair || !caFile) {
    fail("--listen-client-urls needs --cert-file, --key-file and --trusted-ca-file where peers have no TLS");
  }
  return {
    listenUrls: listenClientUrls,
    advertiseUrls: flags.advertiseClientUrls ?? listenClientUrls,
    tls: { ...keyPair, caFile },
    isCertificateRequired: clientCertAuth,
  };
}

function endpointOf(address: string, port: number): string {
  return httpsUrl(isWildcard(address) ? "127.0.0.1" : address, port);
}

/** Whether any certificate must be generated. */
function needsCertificates(flags: ServeFlags, isSecurePeer: boolean): boolean {
  const { clientCaFile, tlsCertFile, peerCertFile } = flags;
  const tokenKeys = flags.serviceAccountKeyFile ?? flags.serviceAccountSigningEndpoint;
  return !clientCaFile || !tlsCertFile || !tokenKeys || (isSecurePeer && !peerCertFile);
}

/** The settings of the built-in controllers. */
export function controllerSettingsOf(flags: ServeFlags, advertiseAddress: string): ControllerSettings {
  const off = flags.enableGarbageCollector ? [] : ["-garbage-collector-controller"];
  // As in kube-apiserver, an address that nobody else can reach is not published.
  const isLoopback = advertiseAddress.startsWith("127.") || advertiseAddress === "::1";
  return {
    controllers: selectControllers([...off, ...flags.controllers]),
    advertisePort: flags.advertisePort || undefined,
    endpointAddress: flags.endpointReconcilerType !== "none" && !isLoopback ? advertiseAddress : undefined,
    kubernetesNodePort: flags.kubernetesServiceNodePort,
    compactionIntervalMs: flags.etcdCompactionInterval,
  };
}

interface MadeCredentials {
  readonly made?: ClusterCertificates;
  readonly kubeconfigFile?: string;
}

/** Changes nothing in a directory that another member uses, nor where the port is taken. */
async function makeCredentials(
  flags: ServeFlags,
  { dataDirectory, hosts }: { readonly dataDirectory: string; readonly hosts: readonly string[] },
): Promise<MadeCredentials> {
  if (!flags.permitPortSharing) await checkPortFree(flags.bindAddress, flags.securePort, "--secure-port");
  const writer = new LockedWriter(dataDirectory);
  try {
    const made = await ensureClusterCertificates({
      folder: join(dataDirectory, "pki"),
      members: [{ name: flags.name, hosts }],
      serviceAddress: kubernetesServiceAddress(flags.serviceClusterIpRange),
      writeFile: writer.write,
    });
    if (flags.clientCaFile || flags.tlsCertFile) return { made };
    const kubeconfigFile = join(dataDirectory, "kubeconfig");
    const members = [{ name: flags.name, endpoint: endpointOf(flags.bindAddress, flags.securePort) }];
    const { authority, admin } = made;
    await writeKubeconfig({ file: kubeconfigFile, authority, admin, members }, writer.write);
    return { made, kubeconfigFile };
  } finally {
    await writer.close();
  }
}

function credentialFilesOf(flags: ServeFlags, made: ClusterCertificates | undefined): CredentialFiles {
  return {
    serving: flags.tlsCertFile
      ? { certFile: flags.tlsCertFile, keyFile: flags.tlsPrivateKeyFile! }
      : made!.members[0]!.serving,
    namedServing: namedServingOf(flags),
    clientCaFile: flags.clientCaFile ?? made!.caFile,
    rootCaFile: flags.rootCaFile,
    tokenKeys: flags.serviceAccountSigningEndpoint
      ? undefined
      : {
          signingKeyFile: flags.serviceAccountSigningKeyFile ?? made!.serviceAccountKeyFile,
          keyFiles: flags.serviceAccountKeyFile ?? [made!.serviceAccountPublicKeyFile],
        },
    proxyClient: proxyClientOf(flags, made?.frontProxy),
    kubelets: kubeletFilesOf(flags, made?.kubeletClient),
  };
}

/** This member's URL in `--initial-cluster`, if the default of `--listen-peer-urls` does not serve it. */
function findUnheardPeerUrl(flags: ServeFlags, given: readonly string[]): string | undefined {
  if (given.includes("--listen-peer-urls") || flags.initialAdvertisePeerUrls) return undefined;
  const prefix = `${flags.name}=`;
  const own = (flags.initialCluster?.split(",") ?? [])
    .filter((entry) => entry.startsWith(prefix))
    .map((entry) => entry.slice(prefix.length));
  const isHeard = (url: string) => flags.listenPeerUrls.includes(url.replace("//localhost:", "//127.0.0.1:"));
  return own.some(isHeard) ? undefined : own[0];
}

/** Makes what is missing; throws BAD_FLAGS for flags that conflict. `given`: see `givenFlagsOf`. */
export async function completeFlags(
  parsed: ServeFlags,
  given: readonly string[] = [],
): Promise<MemberOptions> {
  const withCertificates = await withCertificatesOf(parsed);
  checkFlags(withCertificates);
  const flags = await completeJoin(withCertificates, given);
  const dataDirectory = resolve(flags.dataDir ?? `${flags.name}.quorate`);
  await checkPeerCertificates(flags, join(dataDirectory, "pki"));
  const hosts = isWildcard(flags.bindAddress)
    ? ownAddresses(isIPv6(flags.bindAddress) ? "IPv6" : "IPv4")
    : [flags.bindAddress];
  const { advertiseAddress: wanted = "0.0.0.0" } = flags;
  const advertiseAddress = isWildcard(wanted) ? (hosts[0] ?? "127.0.0.1") : wanted;
  const advertiseUrls = flags.initialAdvertisePeerUrls ?? flags.listenPeerUrls;
  const externalStore = flags.etcdServers && externalStoreOf(flags, flags.etcdServers);
  const tokenIssuer = serviceAccountIssuerOf(flags);
  const warnings: string[] = [];
  const warn = (text: string) => void warnings.push(text);
  const apiServer = await readApiServerSettings({ ...flags, advertiseAddress }, warn);
  const storeOverrides = await storeOverridesOf(flags, warn);
  const controllers = controllerSettingsOf(flags, advertiseAddress);
  if (flags.kubernetesVersion && readRelease(flags.kubernetesVersion) < KUBERNETES.minor) {
    warn(
      "with --kubernetes-version, an update drops stored fields of later releases: " +
        "to upgrade or roll back a cluster with data, use --emulated-version",
    );
  }
  if (flags.endpointReconcilerType === "master-count") {
    warn("--endpoint-reconciler-type=master-count is deprecated: lease is used instead");
  }
  const unheard = findUnheardPeerUrl(flags, given);
  if (unheard) {
    const listening = `this member listens on ${flags.listenPeerUrls.join()}`;
    warn(`--initial-cluster has the others call ${unheard}, but ${listening}: set --listen-peer-urls`);
  }
  const isSecurePeer = !externalStore && flags.listenPeerUrls.some((url) => url.startsWith("https:"));
  const { made, kubeconfigFile } = needsCertificates(flags, isSecurePeer)
    ? await makeCredentials(flags, {
        dataDirectory,
        hosts: [...new Set([...hosts, advertiseAddress, ...advertiseUrls.map(hostOf)])],
      })
    : {};
  const madeMember = made?.members[0];
  const authentication = await readAuthenticationSettings(flags, {
    ownProxy: made?.frontProxy,
    warn,
    allowsEverything:
      apiServer.access?.authorization?.authorizers.some(({ type }) => type === "AlwaysAllow") ?? false,
  });
  const peerTls = flags.peerCertFile
    ? {
        certFile: flags.peerCertFile,
        keyFile: flags.peerKeyFile!,
        caFile: flags.peerTrustedCaFile!,
      }
    : madeMember && { ...madeMember.peer, caFile: made!.peerCaFile };
  const hasDefaultPeerUrl =
    !flags.initialCluster && !flags.initialAdvertisePeerUrls && !given.includes("--listen-peer-urls");
  const address = hosts.includes(advertiseAddress) ? advertiseAddress : hosts[0];
  const etcdClients = etcdClientsOf(flags, peerTls);
  const storeCaFiles = {
    ...(etcdClients && { "--trusted-ca-file": etcdClients.tls.caFile }),
    ...(isSecurePeer && peerTls && { "--peer-trusted-ca-file": peerTls.caFile }),
  };
  return {
    name: flags.name,
    dataDirectory,
    kubeconfigFile,
    logFormat: flags.loggingFormat,
    warnings,
    apiServer: { ...apiServer, access: { ...apiServer.access, authentication }, storeCaFiles },
    controllers,
    files: credentialFilesOf(flags, made),
    tokenIssuer,
    externalStore,
    storeOverrides,
    apiWorkers: flags.apiWorkers,
    debugSocketPath: flags.debugSocketPath,
    shutdownDelayMs: flags.shutdownDelayDuration,
    peers: {
      initialCluster: flags.initialCluster ?? advertiseUrls.map((url) => `${flags.name}=${url}`).join(","),
      initialClusterState: flags.initialClusterState,
      initialClusterToken: flags.initialClusterToken,
      promoteWhenReady: flags.promoteWhenReady,
      listenUrls: flags.listenPeerUrls,
      advertiseUrls,
      reachableUrl: hasDefaultPeerUrl && address ? httpsUrl(address, PEER_PORT) : undefined,
      requiredFlags: requiredFlagsOf(flags, given, findPkiFolder(flags.name, peerTls?.certFile)),
      tls: isSecurePeer ? peerTls : undefined,
      heartbeatMs: flags.heartbeatInterval,
      electionMs: flags.electionTimeout ?? ETCD_DEFAULTS.electionMs,
      isElectionMeasured: flags.electionTimeout === undefined,
    },
    etcdClients,
    snapshotCount: flags.snapshotCount,
    backup: readBackupFlags(flags),
    quotaBytes: flags.quotaBackendBytes || undefined,
  };
}

/** As with kube-apiserver, the serving certificate may be in --cert-dir; else it is generated. */
async function withCertificatesOf(flags: ServeFlags): Promise<ServeFlags> {
  const { certDir, tlsCertFile } = flags;
  if (certDir === undefined || tlsCertFile !== undefined) return flags;
  const [certificate, key] = [join(certDir, "apiserver.crt"), join(certDir, "apiserver.key")];
  const areThere = (await isFile(certificate)) && (await isFile(key));
  return areThere ? { ...flags, tlsCertFile: certificate, tlsPrivateKeyFile: key } : flags;
}
