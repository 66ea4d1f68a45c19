/**
 * Bootstrap token authentication, with which nodes join a cluster. A token is `<id>.<secret>`; the Secret
 * `bootstrap-token-<id>` in kube-system holds its usages, expiry and groups.
 */
import { timingSafeEqual } from "node:crypto";
import type { Clock } from "@quorate/base";
import { parseTime, stringIn, stringMapIn } from "@quorate/object";
import type { ObjectStores } from "@quorate/registry";
import { ObjectLookup } from "@quorate/registry";
import {
  type TokenAudiences,
  type TokenAuthenticator,
  type TokenVerdict,
  tokenOfAnyAudience,
  UNKNOWN_TOKEN,
} from "./token-authenticator.ts";

const TOKEN = /^([a-z0-9]{6})\.([a-z0-9]{16})$/;
const TYPE = "bootstrap.kubernetes.io/token";
const GROUP = "system:bootstrappers";
const EXTRA_GROUP = /^system:bootstrappers:[a-z0-9:-]{0,255}[a-z0-9]$/;

/** Authenticates the tokens that have such a Secret. */
export class BootstrapTokenAuthenticator implements TokenAuthenticator {
  readonly #objects: ObjectLookup;
  readonly #clock: Clock;

  constructor(stores: ObjectStores, clock: Clock) {
    this.#objects = new ObjectLookup(stores);
    this.#clock = clock;
  }

  async authenticateToken(token: string, audiences: TokenAudiences): Promise<TokenVerdict> {
    const [, id = "", secret = ""] = TOKEN.exec(token) ?? [];
    if (id === "") return UNKNOWN_TOKEN;
    // Reads only the cache: guessed tokens must not load the store.
    const found = await this.#objects.findCached("", "secrets", "kube-system", `bootstrap-token-${id}`);
    const described = found?.decode();
    if (described === undefined || described.metadata.deletionTimestamp) return UNKNOWN_TOKEN;
    if (stringIn(described, "type") !== TYPE) return UNKNOWN_TOKEN;
    const data = stringMapIn(described, "data");
    const text = (key: string): string => Buffer.from(data[key] ?? "", "base64").toString("utf8");
    if (!isSame(text("token-secret"), secret) || text("token-id") !== id) return UNKNOWN_TOKEN;
    if (this.#isOver(text("expiration"))) return UNKNOWN_TOKEN;
    if (text("usage-bootstrap-authentication") !== "true") return UNKNOWN_TOKEN;
    const extra = text("auth-extra-groups");
    const groups = extra === "" ? [] : extra.split(",");
    if (!groups.every((group) => EXTRA_GROUP.test(group))) return UNKNOWN_TOKEN;
    const user = { name: `system:bootstrap:${id}`, uid: "", groups: [...new Set([GROUP, ...groups])].sort() };
    return tokenOfAnyAudience({ ...user, extra: {} }, audiences);
  }

  /** An expiry that can't be parsed counts as expired. */
  #isOver(expiration: string): boolean {
    return expiration !== "" && !(parseTime(expiration) > this.#clock.wallMs());
  }
}

function isSame(a: string, b: string): boolean {
  const [one, other] = [Buffer.from(a), Buffer.from(b)];
  return one.length === other.length && timingSafeEqual(one, other);
}
