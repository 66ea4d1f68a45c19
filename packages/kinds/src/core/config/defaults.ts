/** Defaults of Secrets. */
import { type Defaulters, fillZero } from "@quorate/schema";

/** Defaulters by OpenAPI model name. */
export const configDefaults: Defaulters = {
  "io.k8s.api.core.v1.Secret": (object) => fillZero(object, "type", "Opaque"),
};
