/**
 * Authenticates bound service account tokens. The service account, and the pod, node or secret that the token
 * is bound to, must still exist with the UIDs in the token.
 */
import type { Clock } from "@quorate/base";
import type { Meter } from "@quorate/metrics";
import { goQuote, hasField, type JsonObject, numberIn, objectIn, parseTime, stringIn } from "@quorate/object";
import { ObjectLookup, type ObjectStores, perRevision } from "@quorate/registry";
import { type ServiceAccountTokens, serviceAccountUser } from "../tokens/service-account-tokens.ts";
import { AccountTokenMetrics } from "./account-token-metrics.ts";
import { audiencesOf, matchingAudiences } from "./matching-audiences.ts";
import {
  rejectedToken,
  type TokenAudiences,
  type TokenAuthenticator,
  type TokenVerdict,
  UNKNOWN_TOKEN,
} from "./token-authenticator.ts";
import { type UserInfo, withAuthenticatedGroup } from "./user-info.ts";

/** Groups of every service account; the group of a namespace appends `:<namespace>`. */
export const ACCOUNTS_GROUP = "system:serviceaccounts";
const EXTRA = "authentication.kubernetes.io/";
/** Allowed clock skew, and also how long a token stays valid after its object's deletion timestamp. */
const LEEWAY_MS = 60_000;
const INVALIDATED = "service account token has been invalidated";

/** The identity and lifetime of an object. */
interface Life {
  readonly uid: string | undefined;
  /** Its deletionTimestamp. */
  readonly endMs: number;
}

const lifeOf = perRevision((object): Life => {
  const [uid, deletionTimestamp] = [object.metadataValue("uid"), object.metadataValue("deletionTimestamp")];
  return { uid, endMs: deletionTimestamp ? parseTime(deletionTimestamp) : Number.POSITIVE_INFINITY };
});

/** Recognises the tokens that `tokens` has signed; has no opinion on others. */
export class ServiceAccountAuthenticator implements TokenAuthenticator {
  readonly #tokens: ServiceAccountTokens;
  readonly #objects: ObjectLookup;
  readonly #clock: Clock;
  readonly #metrics = new AccountTokenMetrics();
  /** By the claims of their tokens. */
  readonly #users = new WeakMap<JsonObject, UserInfo>();

  constructor(tokens: ServiceAccountTokens, stores: ObjectStores, clock: Clock) {
    this.#tokens = tokens;
    this.#objects = new ObjectLookup(stores);
    this.#clock = clock;
  }

  measure(meter: Meter): void {
    this.#metrics.measure(meter);
    this.#tokens.measure(meter);
  }

  async authenticateToken(token: string, audiences: TokenAudiences): Promise<TokenVerdict> {
    if (!this.#tokens.issuers.has(this.#tokens.issuerOf(token) ?? "")) return UNKNOWN_TOKEN;
    const { claims, error } = await this.#tokens.read(token);
    if (claims === undefined) return rejectedToken(error);
    const fitting = matchingAudiences(audiencesOf(claims), audiences);
    if (typeof fitting === "string") return rejectedToken(fitting);
    const why = this.#whyNotNow(claims) ?? (await this.#whyNotAlive(objectIn(claims, "kubernetes.io")));
    if (why !== undefined) return rejectedToken(why);
    let user = this.#users.get(claims);
    if (user === undefined) {
      user = withAuthenticatedGroup(userOf(claims));
      this.#users.set(claims, user);
    }
    return { user, audiences: fitting, errors: [], ...this.#remarksOn(claims) };
  }

  #whyNotNow(claims: JsonObject): string | undefined {
    const now = this.#clock.wallMs();
    const at = (claim: string): number => numberIn(claims, claim) * 1000;
    if (at("nbf") > now + LEEWAY_MS) return "service account token is not valid yet";
    if (hasField(claims, "exp") && at("exp") < now - LEEWAY_MS) return "service account token has expired";
    if (at("iat") > now + LEEWAY_MS) return "service account token is issued in the future";
    return undefined;
  }

  async #whyNotAlive(bound: JsonObject): Promise<string | undefined> {
    const namespace = stringIn(bound, "namespace");
    const { pod, node, secret } = bound;
    const reasons = await Promise.all([
      this.#whyNoAccount(namespace, objectIn(bound, "serviceaccount")),
      secret && this.#whyNotThere("secret", namespace, secret),
      pod && this.#whyNotThere("pod", namespace, pod),
      // Compat: a pod's token names its node for information alone.
      node && !pod && this.#whyNotThere("node", "", node),
    ]);
    return reasons.find((why) => typeof why === "string") as string | undefined;
  }

  async #whyNoAccount(namespace: string, reference: unknown): Promise<string | undefined> {
    const [name, uid] = [stringIn(reference, "name"), stringIn(reference, "uid")];
    const account = await this.#find("serviceaccounts", namespace, name);
    if (account === undefined) return `serviceaccounts ${goQuote(name)} not found`;
    if (account.uid !== uid) {
      return `service account UID (${account.uid}) does not match claim (${uid})`;
    }
    return this.#isGone(account) ? `service account ${namespace}/${name} has been deleted` : undefined;
  }

  /** `what`: the kind of object that the token is bound to. */
  async #whyNotThere(what: string, namespace: string, reference: unknown): Promise<string | undefined> {
    const uid = stringIn(reference, "uid");
    const object = await this.#find(`${what}s`, namespace, stringIn(reference, "name"));
    if (object === undefined) return INVALIDATED;
    if (object.uid !== uid) {
      return `${what} UID (${object.uid}) does not match service account ${what} ref claim (${uid})`;
    }
    return this.#isGone(object) ? INVALIDATED : undefined;
  }

  async #find(resource: string, namespace: string, name: string): Promise<Life | undefined> {
    const object = name === "" ? undefined : await this.#objects.find("", resource, namespace, name);
    return object && lifeOf(object);
  }

  #isGone({ endMs }: Life): boolean {
    return this.#clock.wallMs() > endMs + LEEWAY_MS;
  }

  /**
   * An extended token is valid for a year, but using it after `warnafter` means that the client does not
   * reload it.
   */
  #remarksOn(claims: JsonObject): Pick<TokenVerdict, "annotations"> {
    const warnAfter = numberIn(objectIn(claims, "kubernetes.io"), "warnafter");
    const seconds = Math.floor(this.#clock.wallMs() / 1000) - warnAfter;
    if (warnAfter !== 0) this.#metrics.used(seconds > 0 ? "stale" : "valid");
    if (warnAfter === 0 || seconds <= 0) return {};
    const text = `subject: ${stringIn(claims, "sub")}, seconds after warning threshold: ${seconds}`;
    return { annotations: { "authentication.k8s.io/stale-token": text } };
  }
}

function userOf(claims: JsonObject): UserInfo {
  const bound = objectIn(claims, "kubernetes.io");
  const namespace = stringIn(bound, "namespace");
  const account = objectIn(bound, "serviceaccount");
  const id = stringIn(claims, "jti");
  return {
    name: serviceAccountUser(namespace, stringIn(account, "name")),
    uid: stringIn(account, "uid"),
    groups: [ACCOUNTS_GROUP, `${ACCOUNTS_GROUP}:${namespace}`],
    extra: {
      ...(id === "" ? {} : { [`${EXTRA}credential-id`]: [`JTI=${id}`] }),
      ...referenceExtra("pod", bound["pod"]),
      ...referenceExtra("node", bound["node"]),
    },
  };
}

function referenceExtra(what: string, reference: unknown): Record<string, string[]> {
  const [name, uid] = [stringIn(reference, "name"), stringIn(reference, "uid")];
  if (name === "") return {};
  return { [`${EXTRA}${what}-name`]: [name], ...(uid === "" ? {} : { [`${EXTRA}${what}-uid`]: [uid] }) };
}
