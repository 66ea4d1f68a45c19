/** Defaults of APIServices. */
import type { Defaulters } from "@quorate/schema";
import { defaultServicePort } from "../generic/defaults.ts";

/** Defaulters by OpenAPI model name. */
export const apiregistrationDefaults: Defaulters = {
  "io.k8s.kube-aggregator.pkg.apis.apiregistration.v1.ServiceReference": defaultServicePort,
};
