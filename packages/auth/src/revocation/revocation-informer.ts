/** Keeps the revoked client certificates of one process equal to those in the watch cache. */
import { type Clock, type Log, messageOf } from "@quorate/base";
import { addToGroup, parseFieldSelector } from "@quorate/object";
import { IndexInformer, type ObjectStores, type StoredObject } from "@quorate/registry";
import {
  CERTIFICATE_RECORDS,
  type CertificateRecord,
  type RevocableCertificate,
  readCertificateRecords,
  revokes,
} from "./certificate-records.ts";

/** What a listener needs: it checks each connection once, and all of them after a change. */
export interface Revocations {
  isRevoked(certificate: RevocableCertificate): boolean;
  onChange(callback: () => void): void;
}

/** Watches from construction until `stop`. */
export class RevocationInformer implements Revocations {
  readonly #informer: IndexInformer;
  readonly #log: Log;
  readonly #callbacks: (() => void)[] = [];
  #byUser = new Map<string, CertificateRecord[]>();
  #revision = 0;

  constructor(stores: ObjectStores, clock: Clock, log: Log) {
    const { namespace, revoked } = CERTIFICATE_RECORDS;
    const fieldSelector = parseFieldSelector(`metadata.name=${revoked},metadata.namespace=${namespace}`);
    this.#log = log;
    this.#informer = new IndexInformer(
      { store: stores.store("", "configmaps"), clock, log, fieldSelector },
      { set: (_key, object) => this.#replace(object), remove: () => this.#replace(undefined) },
    );
  }

  /** The resourceVersion of the list in force; 0 without one. */
  get revision(): number {
    return this.#revision;
  }

  /** Resolves once it has synced with the watch cache. */
  ready(): Promise<void> {
    return this.#informer.untilCaughtUp();
  }

  isRevoked(certificate: RevocableCertificate): boolean {
    return this.#byUser.get(certificate.commonName)?.some((one) => revokes(one, certificate)) ?? false;
  }

  onChange(callback: () => void): void {
    this.#callbacks.push(callback);
  }

  stop(): void {
    this.#informer.stop();
  }

  #replace(object: StoredObject | undefined): void {
    const byUser = new Map<string, CertificateRecord[]>();
    try {
      for (const record of readCertificateRecords(object?.decode())) addToGroup(byUser, record.user, record);
    } catch (error) {
      const message = `the ConfigMap ${CERTIFICATE_RECORDS.revoked} is invalid and has no effect`;
      this.#log("error", message, { why: messageOf(error) });
      return;
    }
    this.#byUser = byUser;
    this.#revision = object?.revision ?? 0;
    for (const callback of this.#callbacks) callback();
  }
}
