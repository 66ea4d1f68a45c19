/** Sets up service account tokens, signed with local keys or by an external signer. */
import { CodedError, type Log } from "@quorate/base";
import { ServiceAccountTokens, type ServiceAccountTokensOptions } from "./service-account-tokens.ts";

/** Resolves once tokens can be issued; throws CodedError that says why they can't be. */
export async function openServiceAccountTokens(
  options: ServiceAccountTokensOptions,
  log: Log,
): Promise<ServiceAccountTokens> {
  const { signingSocket, clock, maxExpirationSeconds } = options;
  if (signingSocket === undefined) return new ServiceAccountTokens(options);
  // gRPC is loaded only where it is used.
  const { ExternalSigner } = await import("./external/external-signer.ts");
  const signer = await ExternalSigner.open(signingSocket, { clock, log });
  const { longestSeconds } = signer;
  if (maxExpirationSeconds !== undefined && maxExpirationSeconds > longestSeconds) {
    signer.close();
    const what = `--service-account-max-token-expiration must not be longer than ${longestSeconds}s`;
    throw new CodedError("SIGNER_UNUSABLE", `${what}, which ${signingSocket} allows`);
  }
  return new ServiceAccountTokens(
    { ...options, maxExpirationSeconds: maxExpirationSeconds ?? longestSeconds },
    signer,
  );
}
