/** JWT authenticator metrics, under kube-apiserver's names. */
import { hashText } from "@quorate/config";
import type { Meter, MeteredFamily } from "@quorate/metrics";

const PREFIX = "apiserver_authentication_jwt_authenticator";
const LATENCY_BOUNDS = [0.001, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];

interface Families {
  readonly latency: MeteredFamily<{ observe(value: number): void }>;
  readonly fetchedAt: MeteredFamily<{ value: number }>;
  readonly keySet: MeteredFamily<{ value: number }>;
}

/** Shared by all issuers; what happens before `measure` is recorded then. */
export class JwtMetrics {
  readonly #serverHash: string;
  #families: Families | undefined;
  /** The last key set of each issuer. */
  readonly #keySets = new Map<string, { readonly hash: string | undefined; readonly at: number }>();

  /** `serverId` identifies this server in the labels. */
  constructor(serverId: string) {
    this.#serverHash = hashText(serverId);
  }

  measure(meter: Meter): void {
    this.#families = {
      latency: meter.histogram(
        `${PREFIX}_latency_seconds`,
        "Latency of jwt authentication operations in seconds, for tokens that are not cached.",
        LATENCY_BOUNDS,
      ),
      fetchedAt: meter.gauge(
        `${PREFIX}_jwks_fetch_last_timestamp_seconds`,
        "Timestamp of the last successful or failed JWKS fetch by issuer.",
        "max",
      ),
      keySet: meter.gauge(
        `${PREFIX}_jwks_fetch_last_key_set_info`,
        "Information about the last JWKS fetched with hash as label, by issuer.",
        "max",
      ),
    };
    for (const issuer of this.#keySets.keys()) this.#tellKeySets(issuer);
  }

  /** Records one authentication of a token. */
  authenticated(issuer: string, isSuccess: boolean, durationMs: number): void {
    const labels = { result: isSuccess ? "success" : "failure", jwt_issuer_hash: hashText(issuer) };
    this.#families?.latency.child(labels).observe(durationMs / 1000);
  }

  /** Records a JWKS fetch; undefined: it failed. */
  keysFetched(issuer: string, keySet: string | undefined): void {
    this.#keySets.set(issuer, { hash: keySet && hashText(keySet), at: Date.now() / 1000 });
    this.#tellKeySets(issuer);
  }

  /** The issuer is no longer configured. */
  forget(issuer: string): void {
    if (!this.#keySets.delete(issuer)) return;
    this.#families?.fetchedAt.reset?.();
    for (const other of this.#keySets.keys()) this.#tellKeySets(other);
  }

  #tellKeySets(issuer: string): void {
    if (this.#families === undefined) return;
    const { fetchedAt, keySet } = this.#families;
    const labelsOf = (one: string) => ({
      jwt_issuer_hash: hashText(one),
      apiserver_id_hash: this.#serverHash,
    });
    const { hash, at } = this.#keySets.get(issuer)!;
    fetchedAt.child({ result: hash ? "success" : "failure", ...labelsOf(issuer) }).value = at;
    // The hash is a label, so the previous series must be removed.
    keySet.reset?.();
    for (const [one, last] of this.#keySets) {
      if (last.hash !== undefined) keySet.child({ ...labelsOf(one), hash: last.hash }).value = 1;
    }
  }
}
