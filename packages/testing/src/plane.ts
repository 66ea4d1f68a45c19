/** The options and the interface of a test control plane. */
import type { Log } from "@quorate/base";
import type { CertificateFiles } from "@quorate/cluster-pki/certificate-request";
import type { TracedFault } from "./fault-trace.ts";
import type { Faults } from "./faults.ts";
import type { Manifest } from "./manifests.ts";
import type { PlaneClient } from "./plane-client.ts";
import type { TestUser } from "./test-users.ts";
import type { TestWebhook } from "./test-webhook.ts";

/** The default port of operators' webhooks, as in controller-runtime. */
export const WEBHOOK_PORT = 9443;

/** Functions of this process, or manifests of webhook configurations. */
export type Webhooks = TestWebhook | Manifest | readonly (TestWebhook | Manifest)[];

/** Values by name, or the text of a flag: `"A=true,B=false"` or `["A=true", "B=false"]`. */
export type Switches = Readonly<Record<string, boolean>> | string | readonly string[];

/** Options of fault injection. */
export interface FaultOptions {
  /** The seed of random faults; 1 by default. */
  readonly seed?: number;
  /** The `faults.trace` of another run: its faults are injected again, and `faults.order` has no effect. */
  readonly replay?: readonly TracedFault[];
}

/** All optional; by default it listens on a free loopback port. */
export interface ControlPlaneOptions extends FaultOptions {
  /** The Kubernetes release to be, such as `"1.35"`; 1.37 by default. */
  readonly version?: string;
  readonly host?: string;
  readonly port?: number;
  readonly serviceRanges?: string;
  /** A file that gets a JSON line for each deprecated or removed API that a client uses. */
  readonly deprecatedApiLog?: string;
  /** As `--controllers`; all where absent. */
  readonly controllers?: readonly string[];
  /** As `--proxy-to-loopback`. */
  readonly proxyToLoopback?: boolean;
  /** As `--disable-admission-plugins`. */
  readonly disabledAdmission?: readonly string[];
  /** As `--feature-gates`: `{ ContainerStopSignals: true }`. Warnings go to `log`, else to stderr. */
  readonly featureGates?: Switches;
  /** As `--runtime-config`: `{ "api/beta": true }`. */
  readonly runtimeConfig?: Switches;
  /** Other flags of `quorate serve`: `["--enable-admission-plugins=AlwaysPullImages"]`. */
  readonly flags?: readonly string[];
  /** The number of simulated nodes, with a scheduler and workload controllers; none by default. */
  readonly nodes?: number;
  /** With `nodes`: containers run the commands that their pods name, as processes of this machine. */
  readonly runCommands?: boolean;
  /** With `nodes`: kube-controller-manager and kube-scheduler from the PATH replace the built-in ones. */
  readonly realControllers?: boolean;
  /** CRDs, established before it is ready: files, folders, URLs, charts, objects. */
  readonly crds?: Manifest | readonly Manifest[];
  /** Initial objects, created in order. */
  readonly objects?: Manifest | readonly Manifest[];
  /** Users by name, with their permissions. */
  readonly users?: Readonly<Record<string, TestUser>>;
  /** Admission webhooks; registered after `objects` are created. */
  readonly webhooks?: Webhooks;
  /** The loopback port that replaces the services in `webhooks`; 9443 by default. */
  readonly webhookPort?: number;
  /** Silent where absent. */
  readonly log?: Log;
}

/** The user and groups of a client certificate. */
export interface ClientIdentity {
  readonly user: string;
  readonly groups?: readonly string[];
}

/** A running control plane. */
export interface ControlPlane {
  /** `https://127.0.0.1:<port>`. */
  readonly url: string;
  /** The CA of the serving certificate and of client certificates, as PEM. */
  readonly authority: string;
  /** PEM of a member of system:masters. */
  readonly admin: CertificateFiles;
  /** YAML, with the administrator's credentials in it. */
  readonly kubeconfig: string;
  writeKubeconfig(file: string): Promise<void>;
  /** Credentials of another user, for authorization tests. */
  issueClient(identity: ClientIdentity): Promise<CertificateFiles>;
  /** A serving certificate from the same CA, for loopback and `hosts`. */
  issueServer(hosts?: readonly string[]): Promise<CertificateFiles>;
  /** As the option `webhooks`, until the next `reset`. */
  addWebhooks(webhooks: Webhooks, options?: { readonly port?: number }): Promise<void>;
  /** The revision of the latest write; pass it as `asOf` to read this state later. */
  readonly revision: number;
  /** Requests as the administrator. */
  readonly client: PlaneClient;
  /** Fault injection for the clients of this control plane. */
  readonly faults: Faults;
  /** The users of the options, by name. */
  readonly users: Readonly<Record<string, PlaneUser>>;
  /**
   * Resolves once the built-in controllers have seen every write and are idle. Rejects after `timeoutMs` (10
   * s) with STILL_AT_WORK, which names their pending work.
   */
  settled(options?: { readonly timeoutMs?: number }): Promise<void>;
  /**
   * Polls `check` until it returns something truthy, and resolves with that. Rejects after `timeoutMs` (10 s)
   * with NEVER_TRUE, which names its last result or error.
   */
  until<T>(check: () => T | Promise<T>, options?: { readonly timeoutMs?: number }): Promise<NonNullable<T>>;
  /**
   * A copy-on-write copy on a free port, with this control plane's current objects, history and credentials.
   * Each is stopped separately; fault injection rules are not copied.
   */
  fork(options?: FaultOptions): Promise<ControlPlane>;
  /**
   * Restores all objects to their state when it became ready. Watchers see the changes. A running
   * kube-controller-manager or kube-scheduler keeps its Lease.
   */
  reset(): Promise<void>;
  /** Ends requests and controllers; all data is gone. */
  stop(): Promise<void>;
  /** `stop`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void>;
}

/** One of a control plane's initial users. */
export interface PlaneUser {
  readonly credentials: CertificateFiles;
  readonly kubeconfig: string;
  readonly client: PlaneClient;
}
