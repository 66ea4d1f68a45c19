/** Defaults of TokenRequests. */
import { type Defaulters, fillNil } from "@quorate/schema";

/** Defaulters by OpenAPI model name. */
export const authenticationDefaults: Defaulters = {
  "io.k8s.api.authentication.v1.TokenRequestSpec": (object) => fillNil(object, "expirationSeconds", 3600),
};
