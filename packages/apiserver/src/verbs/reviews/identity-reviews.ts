/** The reviews of authentication.k8s.io: SelfSubjectReview and TokenReview. */
import { AuthenticationError, UNKNOWN_TOKEN, userInfoJson } from "@quorate/auth";
import { badRequest, formatTime, type JsonObject, stringIn, stringsIn } from "@quorate/object";
import type { ResourceRequest } from "../../resource-request.ts";
import { serveReview } from "./serve-review.ts";

const UNKNOWN = "invalid bearer token";

/** Who the caller is. */
export function selfSubjectReview(request: ResourceRequest): Promise<void> {
  return serveReview(request, (review) => {
    // Compat: kube-apiserver responds with a review of its own.
    review.metadata = {};
    review.metadata.creationTimestamp = formatTime(request.api.clock.wallMs());
    review.status = { userInfo: userInfoJson(request.user) as JsonObject };
  });
}

/** The token goes to the same authenticators as a request's, without any certificate. */
export function tokenReview(request: ResourceRequest): Promise<void> {
  return serveReview(request, async (review) => {
    const token = stringIn(review.spec, "token");
    if (token === "") throw badRequest("token is required for TokenReview in authentication");
    const judged = await request.api.authenticator.authenticateToken?.(
      token,
      stringsIn(review.spec, "audiences"),
    );
    const { user, audiences, errors, warnings = [] } = judged ?? UNKNOWN_TOKEN;
    for (const warning of warnings) request.exchange.warn(warning);
    review.status =
      user === undefined
        ? { user: {}, error: new AuthenticationError(UNKNOWN, ...errors).message }
        : {
            authenticated: true,
            user: userInfoJson(user) as JsonObject,
            ...(audiences.length === 0 ? {} : { audiences: [...audiences] }),
          };
  });
}
