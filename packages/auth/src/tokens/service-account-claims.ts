/** The claims of a service account token: registered claims, and ours under `kubernetes.io`. */

/** An object that a token names. */
export interface TokenReference {
  readonly name: string;
  readonly uid: string;
}

/** The objects that a token is bound to. */
export interface TokenBindings {
  readonly pod?: TokenReference;
  /** The node of a pod has no UID if it does not exist. */
  readonly node?: TokenReference | Pick<TokenReference, "name">;
  readonly secret?: TokenReference;
}

/** Seconds since the epoch throughout. */
export interface ServiceAccountClaims {
  readonly aud: readonly string[];
  readonly exp: number;
  readonly iat: number;
  readonly iss: string;
  readonly jti: string;
  readonly "kubernetes.io": TokenBindings & {
    readonly namespace: string;
    readonly serviceaccount: TokenReference;
    /** Using the token after this time causes a warning. */
    readonly warnafter?: number;
  };
  readonly nbf: number;
  readonly sub: string;
}

/** The issuer of legacy tokens. */
export const LEGACY_ISSUER = "kubernetes/serviceaccount";

const LEGACY = "kubernetes.io/serviceaccount/";

/** A legacy token, which is valid as long as its Secret exists. */
export interface SecretToken {
  readonly namespace: string;
  readonly account: TokenReference;
  readonly secretName: string;
}

/** The claims of a legacy token. */
export function legacyClaims({ namespace, account, secretName }: SecretToken): Record<string, string> {
  return {
    iss: LEGACY_ISSUER,
    [`${LEGACY}namespace`]: namespace,
    [`${LEGACY}secret.name`]: secretName,
    [`${LEGACY}service-account.name`]: account.name,
    [`${LEGACY}service-account.uid`]: account.uid,
    sub: `system:serviceaccount:${namespace}:${account.name}`,
  };
}

/** The token that claims describe; what they leave out is "". */
export function readLegacyClaims(claims: Readonly<Record<string, unknown>>): SecretToken {
  const text = (name: string): string => {
    const value = claims[`${LEGACY}${name}`];
    return typeof value === "string" ? value : "";
  };
  return {
    namespace: text("namespace"),
    account: { name: text("service-account.name"), uid: text("service-account.uid") },
    secretName: text("secret.name"),
  };
}
