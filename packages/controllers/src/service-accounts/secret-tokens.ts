/**
 * serviceaccount-token-controller: fills Secrets of type kubernetes.io/service-account-token with the token,
 * root CA and namespace of the service account in their annotation, and deletes them with it.
 */

import { WorkQueue } from "@quorate/client/work-queue";
import {
  type JsonObject,
  type KubernetesObject,
  objectsIn,
  parseFieldSelector,
  stringIn,
  stringMapIn,
} from "@quorate/object";
import { ObjectInformer, type ResourceStore, type StoredObject, timeSliced } from "@quorate/registry";
import type { Controller, ControllerContext } from "../controller.ts";
import { type RootCa, RootCaOwnership } from "../root-ca-ownership.ts";
import { changeObject, findObject, hasStatus, serverContext } from "../write-as-server.ts";

/** What is needed to issue tokens. */
export interface SecretTokensOptions extends RootCa {
  /** Signs a service account token for a Secret in the same namespace. */
  readonly sign: (token: {
    readonly namespace: string;
    readonly account: { readonly name: string; readonly uid: string };
    readonly secretName: string;
  }) => Promise<string>;
}

type Named = Pick<StoredObject, "namespace" | "name">;

const TYPE = "kubernetes.io/service-account-token";
const ACCOUNT_NAME = "kubernetes.io/service-account.name";
const ACCOUNT_UID = "kubernetes.io/service-account.uid";
const CONCURRENCY = 5;

/** Fills token Secrets and deletes those without a service account. */
export class SecretTokens implements Controller {
  readonly name = "serviceaccount-token-controller";
  readonly #context: ControllerContext;
  readonly #options: SecretTokensOptions;
  readonly #secrets: ResourceStore;
  readonly #accounts: ResourceStore;
  readonly #ownership: RootCaOwnership;
  #followers: readonly ObjectInformer[] = [];
  #queue: WorkQueue | undefined;

  constructor(context: ControllerContext, options: SecretTokensOptions) {
    this.#context = context;
    this.#options = options;
    this.#ownership = new RootCaOwnership(context, this.name, options);
    this.#secrets = context.stores.store("", "secrets");
    this.#accounts = context.stores.store("", "serviceaccounts");
  }

  start(): void {
    const { clock, log } = this.#context;
    const queue = new WorkQueue({
      metrics: this.#context.queueMetrics?.(this.name),
      clock,
      concurrency: CONCURRENCY,
      run: (key) => this.#sync(key),
      failed: (secret, why) =>
        log("warn", "failed to fill a service account token Secret, retrying", { secret, why }),
    });
    this.#queue = queue;
    const add = ({ namespace, name }: Named): void => queue.add(`${namespace}/${name}`);
    const addSecrets = (account: Named): void => void this.#addSecretsOf(account, queue);
    this.#followers = [
      new ObjectInformer(
        {
          store: this.#secrets,
          clock,
          log,
          fieldSelector: parseFieldSelector(`type=${TYPE}`),
          skipsUnreadable: true,
        },
        { seen: add, gone: add, goneUnreadable: add },
      ),
      new ObjectInformer(
        { store: this.#accounts, clock, log, skipsUnreadable: true },
        { seen: () => {}, gone: addSecrets, goneUnreadable: addSecrets },
      ),
    ];
    for (const follower of this.#followers) follower.start();
  }

  async stop(): Promise<void> {
    for (const follower of this.#followers) follower.stop();
    await this.#queue?.stop();
  }

  async #addSecretsOf({ namespace, name }: Named, queue: WorkQueue): Promise<void> {
    const fieldSelector = parseFieldSelector(`type=${TYPE}`);
    try {
      const { items } = await this.#secrets.list({ namespace, resourceVersion: "0", fieldSelector });
      for await (const secret of timeSliced(items)) {
        if (accountOf(secret.decode()).name === name) queue.add(`${namespace}/${secret.name}`);
      }
    } catch (error) {
      // The Secrets are checked again at the next start.
      this.#context.log("debug", "secrets of a deleted account could not be listed", { why: String(error) });
    }
  }

  async #sync(key: string): Promise<undefined> {
    const [namespace = "", name = ""] = key.split("/");
    const secret = (await findObject(this.#secrets, namespace, name, true))?.decode();
    if (secret === undefined) return this.#forget(namespace, name);
    if (secret.metadata.deletionTimestamp || stringIn(secret, "type") !== TYPE) return undefined;
    const wanted = accountOf(secret);
    // Reads from the store: the service account may have been created together with its Secret.
    const account = (await findObject(this.#accounts, namespace, wanted.name))?.decode();
    const uid = account?.metadata.uid ?? "";
    if (account === undefined || (wanted.uid !== "" && wanted.uid !== uid)) return this.#remove(secret);
    if (this.#isWhole(secret)) return undefined;
    const data = stringMapIn(secret, "data");
    const bundle = Buffer.from(data["ca.crt"] ?? "", "base64").toString() || undefined;
    const delayMs =
      data["token"] && data["namespace"]
        ? await this.#ownership.delayForExisting(secret, bundle)
        : await this.#ownership.delayForNew(secret);
    if (delayMs > 0) {
      this.#queue?.addAfter(key, delayMs);
      return undefined;
    }
    const token = await this.#options.sign({
      namespace,
      account: { name: wanted.name, uid },
      secretName: name,
    });
    const written = await changeObject(this.#secrets, this.#context.clock, {
      namespace,
      name,
      manager: this.name,
      uid: secret.metadata.uid,
      // A newer revision is synced again, and may have a bundle that must stay.
      change: (current) =>
        current.metadata.resourceVersion === secret.metadata.resourceVersion &&
        this.#fill(current, uid, token),
    });
    this.#ownership.replaced(bundle, written);
    return undefined;
  }

  #isWhole(secret: KubernetesObject): boolean {
    const data = stringMapIn(secret, "data");
    return Boolean(data["token"]) && Boolean(data["namespace"]) && data["ca.crt"] === this.#authority;
  }

  get #authority(): string {
    return Buffer.from(this.#options.rootCertificate).toString("base64");
  }

  /** An existing token is never replaced: a client may have read it. */
  #fill(secret: KubernetesObject, accountUid: string, token: string): boolean {
    if (this.#isWhole(secret)) return false;
    const data = stringMapIn(secret, "data");
    secret["data"] = {
      ...data,
      "ca.crt": this.#authority,
      namespace: data["namespace"] || Buffer.from(secret.metadata.namespace ?? "").toString("base64"),
      token: data["token"] || Buffer.from(token).toString("base64"),
    };
    secret.metadata.annotations = { ...secret.metadata.annotations, [ACCOUNT_UID]: accountUid };
    return true;
  }

  async #remove({ metadata }: KubernetesObject): Promise<undefined> {
    const { namespace = "", name = "", uid } = metadata;
    const context = serverContext(this.#context.clock, namespace, "", this.name);
    try {
      await this.#secrets.delete(namespace, name, { preconditions: { ...(uid && { uid }) } }, context);
    } catch (error) {
      if (!hasStatus(error, 404) && !hasStatus(error, 409)) throw error;
    }
    return undefined;
  }

  /** Service accounts list the Secrets that older clusters generated for them. */
  async #forget(namespace: string, secretName: string): Promise<undefined> {
    const { items } = await this.#accounts.list({ namespace, resourceVersion: "0" });
    const names = (account: KubernetesObject): boolean =>
      secretsOf(account).some((one) => stringIn(one, "name") === secretName);
    for await (const item of timeSliced(items)) {
      if (!names(item.decode())) continue;
      await changeObject(this.#accounts, this.#context.clock, {
        namespace,
        name: item.name,
        manager: this.name,
        change: (account) => {
          if (!names(account)) return false;
          account["secrets"] = secretsOf(account).filter((one) => stringIn(one, "name") !== secretName);
          return true;
        },
      });
    }
    return undefined;
  }
}

function accountOf({ metadata }: KubernetesObject): { readonly name: string; readonly uid: string } {
  const { [ACCOUNT_NAME]: name = "", [ACCOUNT_UID]: uid = "" } = metadata.annotations ?? {};
  return { name, uid };
}

function secretsOf(account: KubernetesObject): readonly JsonObject[] {
  return objectsIn(account, "secrets");
}
