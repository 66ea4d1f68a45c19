/**
 * Decides whether a controller writes the `ca.crt` of an object. kube-controller-manager publishes its own
 * `--root-ca-file`, which may differ from ours; if both insisted they would overwrite each other for ever.
 */

import { isControllerManagerRunning } from "@quorate/admission";
import type { KubernetesObject } from "@quorate/object";
import type { StoredObject } from "@quorate/registry";
import type { ControllerContext } from "./controller.ts";

/** How long kube-controller-manager has to fill a new object; it may run without that controller. */
const HEAD_START_MS = 3_000;
/** How often an object that was left alone is checked again. */
const RECHECK_MS = 30_000;
/** Bound: a forgotten replacement only costs one more write. */
const REPLACED_MAX = 100_000;

/** The CA bundle that a controller publishes. */
export interface RootCa {
  /** PEM. */
  readonly rootCertificate: string;
  /** It is only the client CA, and did not issue the serving certificate. */
  readonly isRootCaGuessed?: boolean | undefined;
}

/** A bundle that this controller replaced, and the revision and time of that write. */
interface Replacement {
  readonly bundle: string;
  readonly revision: number;
  readonly atMs: number;
}

/** One for each controller that writes `ca.crt`. */
export class RootCaOwnership {
  readonly #context: ControllerContext;
  readonly #controller: string;
  readonly #rootCa: RootCa;
  /** By uid. */
  readonly #replaced = new Map<string, Replacement>();
  readonly #logged = new Set<string>();

  constructor(context: ControllerContext, controller: string, rootCa: RootCa) {
    this.#context = context;
    this.#controller = controller;
    this.#rootCa = rootCa;
  }

  /** Milliseconds to wait before the first write for a new namespace or Secret; 0: write now. */
  async delayForNew({ metadata }: KubernetesObject): Promise<number> {
    const ageMs = this.#context.clock.wallMs() - Date.parse(metadata.creationTimestamp ?? "");
    const isNew = Math.abs(ageMs) < HEAD_START_MS;
    return isNew && (await this.#isLeaseHeld()) ? HEAD_START_MS - ageMs : 0;
  }

  /** Milliseconds to leave an object whose `ca.crt` is `bundle` alone before asking again; 0: write now. */
  async delayForExisting({ metadata }: KubernetesObject, bundle: string | undefined): Promise<number> {
    if (!this.#isForeign(bundle)) return 0;
    const last = this.#replaced.get(metadata.uid ?? "");
    const isRestored = last?.bundle === bundle && Number(metadata.resourceVersion) > last.revision;
    const why = await this.#findReasonToLeave(bundle, isRestored ? last : undefined);
    if (why === undefined) return 0;
    if (!this.#logged.has(why)) {
      this.#logged.add(why);
      const object = `${metadata.namespace}/${metadata.name}`;
      this.#context.log("warn", `${this.#controller} does not overwrite another CA bundle`, { why, object });
    }
    return RECHECK_MS;
  }

  /** Records that `written` replaced an object whose `ca.crt` was `bundle`. */
  replaced(bundle: string | undefined, written: StoredObject | undefined): void {
    if (!written || !this.#isForeign(bundle)) return;
    if (this.#replaced.size >= REPLACED_MAX) this.#replaced.clear();
    const atMs = this.#context.clock.now();
    this.#replaced.set(written.decode().metadata.uid ?? "", { bundle, revision: written.revision, atMs });
  }

  /** `undone`: our last write, if `bundle` has come back since. */
  async #findReasonToLeave(bundle: string, undone: Replacement | undefined): Promise<string | undefined> {
    if (bundle === "") {
      // It helps no pod, and may be a user's mistake: it stays only while somebody insists on it.
      if (!undone) return undefined;
      const isRecent = this.#context.clock.now() - undone.atMs < RECHECK_MS;
      if (!isRecent && !(await this.#isLeaseHeld())) return undefined;
      return "another controller restored an empty bundle; give kube-controller-manager --root-ca-file";
    }
    if (await this.#isLeaseHeld()) return "kube-controller-manager holds its Lease";
    if (this.#rootCa.isRootCaGuessed) {
      return "--root-ca-file is not set, and --client-ca-file did not issue the serving certificate";
    }
    return undone && "another controller restored its bundle; give both the same --root-ca-file";
  }

  /**
   * Whether another controller may have published it; all else is always repaired. Compat: without
   * `--root-ca-file` or a CA inside its kubeconfig, kube-controller-manager publishes an empty bundle.
   */
  #isForeign(bundle: string | undefined): bundle is string {
    if (bundle === undefined || bundle === this.#rootCa.rootCertificate) return false;
    return bundle === "" || bundle.includes("-----BEGIN CERTIFICATE-----");
  }

  #isLeaseHeld(): Promise<boolean> {
    return isControllerManagerRunning(this.#context.stores, this.#context.clock);
  }
}
