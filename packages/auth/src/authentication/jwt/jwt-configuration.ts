/**
 * Reads --authentication-config (AuthenticationConfiguration): JWT issuers, claim mappings and anonymous
 * access.
 */

import { aggregateText, readStrictly } from "@quorate/config";
import { type JsonObject, textOf } from "@quorate/object";
import { checkJwtConfiguration } from "./check-jwt-configuration.ts";

const CLAIM = { claim: "text", expression: "text" } as const;
const FORM = {
  kind: "AuthenticationConfiguration",
  apiVersions: ["v1", "v1beta1", "v1alpha1"].map((version) => `apiserver.config.k8s.io/${version}`),
  fields: {
    jwt: [
      {
        issuer: {
          url: "text",
          discoveryURL: "text",
          certificateAuthority: "text",
          audiences: ["text"],
          audienceMatchPolicy: "text",
          egressSelectorType: "text",
        },
        claimValidationRules: [{ ...CLAIM, requiredValue: "text", message: "text" }],
        claimMappings: {
          username: { ...CLAIM, prefix: "text" },
          groups: { ...CLAIM, prefix: "text" },
          uid: CLAIM,
          extra: [{ key: "text", valueExpression: "text" }],
        },
        userValidationRules: [{ expression: "text", message: "text" }],
      },
    ],
    anonymous: { enabled: "boolean", conditions: [{ path: "text" }] },
  },
} as const satisfies Parameters<typeof readStrictly>[1];

/** Validates a configuration built from the --oidc-* flags. Throws an Error that names the fields. */
export function requireJwtConfiguration(given: JsonObject, ownIssuers: readonly string[]): JsonObject {
  const errors = checkJwtConfiguration(given, ownIssuers);
  if (errors.length === 0) return given;
  throw new Error(`invalid authentication configuration: ${aggregateText(errors.map(textOf))}`);
}

/** The validated content of a file. `ownIssuers` are those of service accounts. Throws as above. */
export function readJwtConfiguration(content: unknown, ownIssuers: readonly string[]): JsonObject {
  return requireJwtConfiguration(readStrictly(content, FORM), ownIssuers);
}
