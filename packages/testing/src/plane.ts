/** A control plane for tests as its users see it: what it is started with, and what it offers. */
import type { Log } from "@quorate/base";
import type { CertificateFiles } from "@quorate/cluster-pki/certificate-request";
import type { TracedFault } from "./fault-trace.ts";
import type { Faults } from "./faults.ts";
import type { Manifest } from "./manifests.ts";
import type { PlaneClient } from "./plane-client.ts";
import type { TestUser } from "./test-users.ts";
import type { TestWebhook } from "./test-webhook.ts";

/** Where the webhooks of operators listen unless told otherwise, as with controller-runtime. */
export const WEBHOOK_PORT = 9443;

/** Functions of this process, or manifests of webhook configurations. */
export type Webhooks = TestWebhook | Manifest | readonly (TestWebhook | Manifest)[];

/** What decides on faults. */
export interface FaultOptions {
  /** Of the faults that `faults` gives by chance; 1 where absent. */
  readonly seed?: number;
  /** The `faults.trace` of another run: its faults are given again, and orders have no effect. */
  readonly replay?: readonly TracedFault[];
}

/** All optional: without a word it listens on a free port of loopback. */
export interface ControlPlaneOptions extends FaultOptions {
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
  /** Definitions of custom resources, served before it is ready: files, folders, URLs, charts, objects. */
  readonly crds?: Manifest | readonly Manifest[];
  /** Objects to begin with, in their order. */
  readonly objects?: Manifest | readonly Manifest[];
  /** Users by name, with what they may do. */
  readonly users?: Readonly<Record<string, TestUser>>;
  /** Admission webhooks, which see what comes after `objects`. */
  readonly webhooks?: Webhooks;
  /** The port of loopback that stands for the services in `webhooks`; 9443 where absent. */
  readonly webhookPort?: number;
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
  /** A certificate of `authority` for a server of the test, on loopback and as `hosts`. */
  issueServer(hosts?: readonly string[]): Promise<CertificateFiles>;
  /** As the option `webhooks`, until the next `reset`. */
  addWebhooks(webhooks: Webhooks, options?: { readonly port?: number }): Promise<void>;
  /** Of the newest write: what `asOf` takes to come back to this moment. */
  readonly revision: number;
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
  /**
   * Calls `check` until it gives something truthy, and resolves with that. Rejects with NEVER_TRUE, which
   * tells its last result or error, after `timeoutMs` (10 s).
   */
  until<T>(check: () => T | Promise<T>, options?: { readonly timeoutMs?: number }): Promise<NonNullable<T>>;
  /**
   * Another plane, on a free port, with this one's objects, history and credentials as of the call. The two
   * share the memory of what neither writes. Each is stopped by itself; orders of faults are not copied.
   */
  fork(options?: FaultOptions): Promise<ControlPlane>;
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
