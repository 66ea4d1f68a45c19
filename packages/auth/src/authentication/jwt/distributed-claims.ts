/**
 * Claims that a token doesn't hold itself but says where they are (OpenID Connect Core 1.0, section 5.6.2):
 * issuers do so for users in very many groups. The place answers with another signed token.
 */
import { type JsonObject, objectIn, stringIn } from "@quorate/object";
import { type DocumentRoute, getDocument } from "@quorate/webhook";
import { unverifiedIssuer } from "../../tokens/token-reader.ts";

const NAMES = "_claim_names";
const SOURCES = "_claim_sources";

/** How the answers are asked for and checked. */
export interface DistributedClaimsOptions extends DocumentRoute {
  /** The claims of a token of any issuer that is meant for us; rejects where it can't be believed. */
  readonly read: (issuer: string, token: string) => Promise<JsonObject>;
}

/** The claims with `claim` among them, where they say that it is elsewhere; rejects with an Error. */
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
