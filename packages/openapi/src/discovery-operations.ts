/** The OpenAPI operations of discovery, `/version` and the service account issuer's documents. */
import { lookupTable } from "@quorate/base";
import type { TypeName } from "@quorate/schema";
import { capitalized, groupTag, META, type Operation } from "./operation.ts";

/** The single operation of a group's own discovery document. */
export function groupOperations(group: string): Operation[] {
  const tag = groupTag(group);
  const id = group === "" ? "getCoreAPIVersions" : `get${capitalized(tag)}APIGroup`;
  return [
    discoveryOperation({
      path: group === "" ? "/api/" : `/apis/${group}/`,
      id,
      tag,
      description: group === "" ? "get available API versions" : "get information of a group",
      model: `${META}${group === "" ? "APIVersions" : "APIGroup"}`,
    }),
  ];
}

type RootDocument = Pick<Operation, "id" | "tag" | "description" | "media"> & { readonly model: TypeName };

/** Documents that belong to no group. */
export const ROOT_DOCUMENTS: Readonly<Record<string, RootDocument>> = lookupTable({
  ".well-known/openid-configuration": {
    id: "getServiceAccountIssuerOpenIDConfiguration",
    tag: "WellKnown",
    description: "get service account issuer OpenID configuration, also known as the 'OIDC discovery doc'",
    model: "string",
    media: "json",
  },
  apis: {
    id: "getAPIVersions",
    tag: "apis",
    description: "get available API versions",
    model: `${META}APIGroupList`,
    media: "object",
  },
  "openid/v1/jwks": {
    id: "getServiceAccountIssuerOpenIDKeyset",
    tag: "openid",
    description:
      "get service account issuer OpenID JSON Web Key Set (contains public token verification keys)",
    model: "string",
    media: "keys",
  },
  version: {
    id: "getCodeVersion",
    tag: "version",
    description: "get the version information for this server",
    model: "io.k8s.apimachinery.pkg.version.Info",
    media: "json",
  },
});

/** The one operation of a document that belongs to no group. */
export function rootOperation(path: string): Operation {
  const { media, ...parts } = ROOT_DOCUMENTS[path]!;
  return { ...discoveryOperation({ ...parts, path: `/${path}/` }), media };
}

/** A GET without parameters that returns `model`. */
export function discoveryOperation(of: {
  path: string;
  id: string;
  tag: string;
  description: string;
  model: TypeName;
}): Operation {
  const { model, ...rest } = of;
  return {
    ...rest,
    method: "get",
    query: [],
    inPath: [],
    isPretty: false,
    responses: { 200: model },
    media: "object",
  };
}
