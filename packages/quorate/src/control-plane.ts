/**
 * The testing API: a whole control plane inside the calling process, in memory, on a free port, ready in a
 * fraction of a second and gone with the process. The same API server and controllers as in a member; only
 * the store is the in-memory twin of the replica.
 *
 *   const plane = await startControlPlane();
 *   await plane.client.create({ apiVersion: "v1", kind: "ConfigMap", metadata: { name: "a" } });
 *   await plane.settled();
 *   await plane.reset();
 *   await plane.stop();
 */

import { generateKeyPairSync } from "node:crypto";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { STANDARD_REQUEST_HEADERS } from "@quorate/access";
import { SystemClock, seededRandom, systemRandom } from "@quorate/base";
import { keysAtWork, type Log, selectControllers } from "@quorate/controllers";
import { LocalKv } from "@quorate/mvcc";
import { issueAuthority, issueCertificate } from "./certificates/authority.ts";
import type { CertificateFiles } from "./certificates/certificate-request.ts";
import { renderKubeconfig } from "./certificates/kubeconfig.ts";
import { writeFileAtomically } from "./files/write-file-atomically.ts";
import { serveApi } from "./member/serve-api.ts";
import { DEFAULT_SERVICE_RANGE, kubernetesServiceAddress } from "./member/service-address.ts";
import type { LocalNodes, LocalNodesOptions } from "./nodes/start-local-nodes.ts";
import { Baseline } from "./testing/baseline.ts";
import { Faults } from "./testing/faults.ts";
import { type Manifest, readManifests } from "./testing/manifests.ts";
import { type PlainObject, PlaneClient } from "./testing/plane-client.ts";
import { planeEndpoints } from "./testing/plane-endpoints.ts";
import { grantsOf, type TestUser } from "./testing/test-users.ts";
import { untilEstablished } from "./testing/until-established.ts";
import { untilSettled } from "./testing/until-settled.ts";

/** All optional: without a word it listens on a free port of loopback. */
export interface ControlPlaneOptions {
  readonly host?: string;
  readonly port?: number;
  readonly serviceRanges?: string;
  /** As `--controllers`; all where absent. */
  readonly controllers?: readonly string[];
  /** As `--proxy-to-loopback`. */
  readonly proxyToLoopback?: boolean;
  /** As `--disable-admission-plugins`. */
  readonly disabledAdmission?: readonly string[];
  /** Nodes that run pods as if, with what brings pods to them; none where absent. */
  readonly nodes?: number;
  /** With `nodes`: containers run the commands that their pods name, as processes of this machine. */
  readonly runCommands?: boolean;
  /** Definitions of custom resources, served before it is ready: files, folders, URLs, or as they are. */
  readonly crds?: Manifest | readonly Manifest[];
  /** Objects to begin with, in their order. */
  readonly objects?: Manifest | readonly Manifest[];
  /** Users by name, with what they may do. */
  readonly users?: Readonly<Record<string, TestUser>>;
  /** Of the faults that `faults` gives by chance; 1 where absent. */
  readonly seed?: number;
  /** Silent where absent. */
  readonly log?: Log;
}

/** Who a client is; its certificate says so. */
export interface ClientIdentity {
  readonly user: string;
  readonly groups?: readonly string[];
}

/** A running control plane. */
export interface ControlPlane {
  /** `https://127.0.0.1:<port>`. */
  readonly url: string;
  /** PEM of the authority that vouches for the server, and for clients. */
  readonly authority: string;
  /** PEM of a member of system:masters. */
  readonly admin: CertificateFiles;
  /** YAML, with the administrator's credentials in it. */
  readonly kubeconfig: string;
  writeKubeconfig(file: string): Promise<void>;
  /** Credentials of another user, for tests of what is allowed. */
  issueClient(identity: ClientIdentity): Promise<CertificateFiles>;
  /** Requests as the administrator. */
  readonly client: PlaneClient;
  /** Orders faults for the clients of this plane. */
  readonly faults: Faults;
  /** The users of the options, by name. */
  readonly users: Readonly<Record<string, PlaneUser>>;
  /**
   * Resolves once the built-in controllers have seen all that was written and have nothing left to do.
   * Rejects with STILL_AT_WORK, which names what they are at, after `timeoutMs` (10 s).
   */
  settled(options?: { readonly timeoutMs?: number }): Promise<void>;
  /** Makes all objects as they were when it was ready. Who watches sees it happen. */
  reset(): Promise<void>;
  /** Ends requests and controllers; all data is gone. */
  stop(): Promise<void>;
  /** `stop`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void>;
}

/** One of the users that a control plane began with. */
export interface PlaneUser {
  readonly credentials: CertificateFiles;
  readonly kubeconfig: string;
  readonly client: PlaneClient;
}

const HOST = "127.0.0.1";
const SETTLE_MS = 10_000;

/** The common name by which it is known to API servers behind it. */
const FRONT_PROXY = "front-proxy-client";

const ISSUER = "https://kubernetes.default.svc.cluster.local";

function serviceAccountKey(): string {
  const { privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
  return privateKey.export({ type: "pkcs8", format: "pem" }) as string;
}

/** Resolves once it answers and the system namespaces are there. */
export async function startControlPlane(options: ControlPlaneOptions = {}): Promise<ControlPlane> {
  const { host = HOST, port = 0, serviceRanges = DEFAULT_SERVICE_RANGE, controllers = ["*"] } = options;
  const clock = new SystemClock();
  const [authority, proxyAuthority] = await Promise.all([
    issueAuthority("quorate-ca"),
    issueAuthority("quorate-front-proxy-ca"),
  ]);
  const issueClient = ({ user, groups = [] }: ClientIdentity) =>
    issueCertificate(authority, {
      commonName: user,
      organizations: groups,
      hosts: [],
      usages: ["clientAuth"],
    });
  const [serving, admin, proxyClient] = await Promise.all([
    issueCertificate(authority, {
      commonName: "kube-apiserver",
      hosts: [...new Set([host, HOST, "localhost", kubernetesServiceAddress(serviceRanges)])],
      usages: ["serverAuth"],
    }),
    issueClient({ user: "quorate-admin", groups: ["system:masters"] }),
    issueCertificate(proxyAuthority, { commonName: FRONT_PROXY, hosts: [], usages: ["clientAuth"] }),
  ]);
  const kubeletClient = await issueClient({
    user: "kube-apiserver-kubelet-client",
    groups: ["system:masters"],
  });
  const kubelet = { cert: kubeletClient.certificate, key: kubeletClient.key, ca: authority.certificate };
  let plane: ControlPlane | undefined;
  const faults = new Faults(seededRandom(options.seed ?? 1));
  const kv = await LocalKv.open({ clock });
  const api = await serveApi({
    kv,
    leadership: { isLeader: true, onChange: () => () => {} },
    clock,
    random: systemRandom(),
    log: options.log ?? (() => {}),
    listen: { host, port },
    tls: {
      cert: serving.certificate,
      key: serving.key,
      clientCa: authority.certificate,
      kubelet,
      proxyCa: proxyAuthority.certificate,
      proxyClient: { cert: proxyClient.certificate, key: proxyClient.key },
    },
    access: {
      authentication: {
        requestHeader: { caFile: "", allowedNames: [FRONT_PROXY], ...STANDARD_REQUEST_HEADERS },
      },
    },
    proxying: {
      reachesLoopback: options.proxyToLoopback ?? false,
      throughKubelets: options.nodes !== undefined,
    },
    rootCertificate: authority.certificate,
    serviceAccounts: { signingKey: serviceAccountKey(), otherKeys: [], issuer: ISSUER },
    serviceRanges,
    controllers: selectControllers(controllers),
    admission: { disabled: options.disabledAdmission ?? [] },
    namespaceSettleMs: 0,
    servesPage: true,
    faults: faults.source,
    endpoints: planeEndpoints(() => plane),
  });
  await api.bootstrapped();
  const { url } = api.server;
  const client = new PlaneClient(url, authority.certificate, admin);
  const nodes = options.nodes
    ? await startNodes(options.nodes, options, { urls: [api.server.url], authority })
    : undefined;
  const kubeconfigOf = (credentials: CertificateFiles, user?: string) =>
    renderKubeconfig({
      authority: authority.certificate,
      admin: credentials,
      members: [{ name: "test", endpoint: url }],
      user,
    });
  const kubeconfig = kubeconfigOf(admin);
  const users: Record<string, PlaneUser> = {};
  const stop = async () => {
    client.close();
    for (const user of Object.values(users)) user.client.close();
    await nodes?.stop();
    await api.stop();
    await kv.close();
  };
  const settled = ({ timeoutMs = SETTLE_MS } = {}) =>
    untilSettled({ revision: () => kv.store.revision, atWork: () => keysAtWork(clock), timeoutMs });
  let baseline: Baseline;
  try {
    for (const [user, { groups = [], ...rights }] of Object.entries(options.users ?? {})) {
      const credentials = await issueClient({ user, groups });
      for (const grant of grantsOf(user, rights)) await client.create(grant);
      users[user] = {
        credentials,
        kubeconfig: kubeconfigOf(credentials, user),
        client: new PlaneClient(url, authority.certificate, credentials),
      };
    }
    await fill(client, await readManifests(options.crds), await readManifests(options.objects));
    await settled();
    baseline = await Baseline.take(kv);
  } catch (error) {
    await stop();
    throw error;
  }
  plane = {
    url,
    authority: authority.certificate,
    admin,
    kubeconfig,
    client,
    faults,
    users,
    writeKubeconfig: (file) => writeFileAtomically(file, kubeconfig, 0o600),
    issueClient,
    settled,
    reset: async () => {
      faults.clear();
      // What controllers were still at may write once more.
      while (await baseline.restore(kv)) await settled();
    },
    stop,
    [Symbol.asyncDispose]: stop,
  };
  return plane;
}

/** Custom resources are served before objects of theirs come. */
async function fill(
  client: PlaneClient,
  crds: readonly PlainObject[],
  objects: readonly PlainObject[],
): Promise<void> {
  for (const crd of crds) await client.create(crd);
  for (const { apiVersion, kind, metadata } of crds) {
    await untilEstablished(client, { apiVersion, kind, name: metadata.name ?? "" });
  }
  for (const object of objects) await client.create(object);
}

/** Their files go with them. */
async function startNodes(
  count: number,
  { runCommands = false, log = () => {} }: ControlPlaneOptions,
  cluster: Pick<LocalNodesOptions, "urls" | "authority">,
): Promise<LocalNodes> {
  const { startLocalNodes } = await import("./nodes/start-local-nodes.ts");
  const folder = await mkdtemp(join(tmpdir(), "quorate-nodes-"));
  const nodes = await startLocalNodes({ ...cluster, count, folder, log, runsCommands: runCommands });
  return {
    names: nodes.names,
    stop: async () => {
      await nodes.stop();
      await rm(folder, { recursive: true, force: true });
    },
  };
}
