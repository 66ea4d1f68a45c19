/**
 * Authenticates legacy service account tokens (Secrets of type kubernetes.io/service-account-token). They
 * have no expiry and no audience: one is valid while its Secret holds it and the service account exists.
 */
import { timingSafeEqual } from "node:crypto";
import { BoundedCache, type Clock, type Log } from "@quorate/base";
import type { Meter } from "@quorate/metrics";
import { formatTime, type KubernetesObject, objectsIn, stringIn, stringMapIn } from "@quorate/object";
import type { ObjectStores, WriteContext } from "@quorate/registry";
import { ObjectLookup } from "@quorate/registry";
import { LEGACY_ISSUER, readLegacyClaims, type SecretToken } from "../tokens/service-account-claims.ts";
import { type ServiceAccountTokens, serviceAccountUser } from "../tokens/service-account-tokens.ts";
import { AccountTokenMetrics } from "./account-token-metrics.ts";
import { audiencesOf, matchingAudiences } from "./matching-audiences.ts";
import { ACCOUNTS_GROUP } from "./service-account-authenticator.ts";
import {
  rejectedToken,
  type TokenAudiences,
  type TokenAuthenticator,
  type TokenRemarks,
  type TokenVerdict,
  UNKNOWN_TOKEN,
} from "./token-authenticator.ts";

const INVALIDATED = "Token has been invalidated";
const INVALID_SINCE = "kubernetes.io/legacy-token-invalid-since";
const LAST_USED = "kubernetes.io/legacy-token-last-used";
const ANNOTATION = "authentication.k8s.io/legacy-token";
const USE_REQUESTS =
  "Use tokens from the TokenRequest API or manually created secret-based tokens instead of auto-generated " +
  "secret-based tokens.";
const DAY_MS = 86_400_000;
const NOTED_MAX = 10_000;

/** The authenticator's dependencies. */
export interface SecretTokenDependencies {
  readonly stores: ObjectStores;
  readonly clock: Clock;
  readonly log: Log;
}

/** Authenticates legacy tokens; has no opinion on others. */
export class SecretTokenAuthenticator implements TokenAuthenticator {
  readonly #tokens: ServiceAccountTokens;
  readonly #dependencies: SecretTokenDependencies;
  readonly #objects: ObjectLookup;
  readonly #isLookedUp: boolean;
  readonly #metrics = new AccountTokenMetrics();
  /** Secrets whose last use this process has recorded, with the day. */
  readonly #noted = new BoundedCache<string, string>(NOTED_MAX);

  /** `isLookedUp`: false accepts every correctly signed token, even if its Secret is deleted. */
  constructor(tokens: ServiceAccountTokens, dependencies: SecretTokenDependencies, isLookedUp = true) {
    this.#tokens = tokens;
    this.#dependencies = dependencies;
    this.#objects = new ObjectLookup(dependencies.stores);
    this.#isLookedUp = isLookedUp;
  }

  measure(meter: Meter): void {
    this.#metrics.measure(meter);
  }

  async authenticateToken(token: string, audiences: TokenAudiences): Promise<TokenVerdict> {
    if (this.#tokens.issuerOf(token) !== LEGACY_ISSUER) return UNKNOWN_TOKEN;
    const { claims, error } = await this.#tokens.read(token);
    if (claims === undefined) return rejectedToken(error);
    const fitting = matchingAudiences(audiencesOf(claims), audiences);
    if (typeof fitting === "string") return rejectedToken(fitting);
    this.#metrics.used("legacy");
    const described = readLegacyClaims(claims);
    const { namespace, account, secretName } = described;
    const name = serviceAccountUser(namespace, account.name);
    const isWhole = [namespace, account.name, account.uid, secretName].every((text) => text !== "");
    if (!isWhole || stringIn(claims, "sub") !== name) return rejectedToken("sub claim is invalid");
    const looked = this.#isLookedUp ? await this.#validate(token, described) : {};
    if (typeof looked === "string") return rejectedToken(looked);
    const groups = [ACCOUNTS_GROUP, `${ACCOUNTS_GROUP}:${namespace}`];
    const annotations = { [ANNOTATION]: name, ...looked.annotations };
    const user = { name, uid: account.uid, groups, extra: {} };
    return { user, audiences: fitting, errors: [], ...looked, annotations };
  }

  /** Why the token is no longer valid, or else its warnings and annotations. */
  async #validate(
    token: string,
    { namespace, account, secretName }: SecretToken,
  ): Promise<string | TokenRemarks> {
    const [secret, owner] = await Promise.all([
      this.#objects.find("", "secrets", namespace, secretName),
      this.#objects.find("", "serviceaccounts", namespace, account.name),
    ]).then((found) => found.map((one) => one?.decode()));
    if (!secret || secret.metadata.deletionTimestamp) return INVALIDATED;
    const held = Buffer.from(stringMapIn(secret, "data")["token"] ?? "", "base64");
    const shown = Buffer.from(token);
    if (held.length !== shown.length || !timingSafeEqual(held, shown)) {
      return "Token does not match server's copy";
    }
    if (!owner || owner.metadata.deletionTimestamp) {
      return `ServiceAccount ${namespace}/${account.name} has been deleted`;
    }
    if (owner.metadata.uid !== account.uid) {
      return `ServiceAccount UID (${owner.metadata.uid}) does not match claim (${account.uid})`;
    }
    void this.#noteUse(secret);
    if (secret.metadata.labels?.[INVALID_SINCE]) {
      this.#metrics.used("invalid");
      const owned = `${namespace}/${secretName} for service account ${namespace}/${account.name}`;
      const instead = "Use tokens from the TokenRequest API or manually created secret-based tokens";
      const way = `remove the '${INVALID_SINCE}' label from the secret`;
      const why = `the token in secret ${owned} has been marked invalid`;
      return `${why}. ${instead}, or ${way} to temporarily allow use of this token`;
    }
    const isMadeByItself = objectsIn(owner, "secrets").some((one) => stringIn(one, "name") === secretName);
    this.#metrics.used(isMadeByItself ? "automatic" : "manual");
    return isMadeByItself
      ? { warnings: [USE_REQUESTS], annotations: { [`${ANNOTATION}-autogenerated-secret`]: secretName } }
      : { annotations: { [`${ANNOTATION}-manual-secret`]: secretName } };
  }

  /** Labels the Secret with the day of its last use, which shows unused tokens. */
  async #noteUse({ metadata }: KubernetesObject): Promise<void> {
    const { stores, clock, log } = this.#dependencies;
    const { namespace = "", name = "", uid = "", labels } = metadata;
    const now = clock.wallMs();
    const day = (ms: number): string => formatTime(ms).slice(0, 10);
    // A member whose clock is ahead may have written tomorrow's.
    if ([day(now), day(now + DAY_MS)].includes(labels?.[LAST_USED] ?? "")) return;
    if (this.#noted.get(uid) === day(now)) return;
    this.#noted.set(uid, day(now));
    const context: WriteContext = {
      namespace,
      subresource: "" as const,
      dryRun: false,
      now: formatTime(now),
      userName: "system:apiserver",
      userGroups: ["system:masters"],
      manager: "kube-apiserver",
    };
    try {
      await stores.store("", "secrets").update(
        namespace,
        name,
        (current) => {
          if (current?.metadata.uid !== uid) throw new Error("it is gone");
          current!.metadata.labels = { ...current!.metadata.labels, [LAST_USED]: day(now) };
          return current!;
        },
        context,
      );
    } catch (error) {
      const why = error instanceof Error ? error.message : String(error);
      log("debug", "the last use of a token could not be noted", { namespace, secret: name, why });
    }
  }
}
