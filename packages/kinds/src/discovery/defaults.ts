/** Defaults of EndpointSlices. */
import type { JsonObject } from "@quorate/object";
import { type Defaulters, fillNil } from "@quorate/schema";

function endpointPort(port: JsonObject): void {
  fillNil(port, "name", "");
  fillNil(port, "protocol", "TCP");
}

/** Defaulters by OpenAPI model name. */
export const discoveryDefaults: Defaulters = {
  "io.k8s.api.discovery.v1.EndpointPort": endpointPort,
};
