/**
 * Distributed claims, which a token refers to by URL (OpenID Connect Core 1.0, section 5.6.2): issuers use
 * them for users in very many groups. The endpoint responds with another signed token.
 */
import { type JsonObject, objectIn, stringIn } from "@quorate/object";
import { type DocumentRoute, getDocument } from "@quorate/webhook";
import { unverifiedIssuer } from "../../tokens/token-reader.ts";

const NAMES = "_claim_names";
const SOURCES = "_claim_sources";

/** How the responses are fetched and verified. */
export interface DistributedClaimsOptions extends DocumentRoute {
  /** The claims of a token of any issuer with our audience; rejects if it can't be verified. */
  readonly read: (issuer: string, token: string) => Promise<JsonObject>;
}

/** The claims with `claim` resolved, if it is distributed; rejects with an Error. */
export async function withDistributedClaim(
  claims: JsonObject,
  claim: string,
  { read, ...route }: DistributedClaimsOptions,
): Promise<JsonObject> {
  if (claim === "" || Object.hasOwn(claims, claim) || !Object.hasOwn(claims, NAMES)) return claims;
  const source = stringIn(objectIn(claims, NAMES), claim);
  if (source === "") return claims;
  const sources = objectIn(claims, SOURCES);
  if (!Object.hasOwn(sources, source)) {
    throw new Error(`id token _claim_names contained a source ${source} missing in _claims_sources`);
  }
  const place = objectIn(sources, source);
  const url = stringIn(place, "endpoint");
  if (url === "") return claims;
  if (!url.startsWith("https://")) throw new Error(`the endpoint ${url} of claim "${claim}" is no https URL`);
  const token = (await getDocument(url, route, stringIn(place, "access_token"))).trim();
  const found = await read(unverifiedIssuer(token) ?? "", token);
  if (Object.hasOwn(found, claim)) return { ...claims, [claim]: found[claim]! };
  throw new Error(`jwt returned by distributed claim endpoint "${url}" did not contain claim: ${claim}`);
}
