/** Defaults of EndpointSlices. */
import { type Defaulters, fillNil } from "@quorate/schema";
import type { EndpointPort } from "@quorate/schema/api/discovery/v1";

function endpointPort(port: EndpointPort): void {
  fillNil(port, "name", "");
  fillNil(port, "protocol", "TCP");
}

/** Defaulters by OpenAPI model name. */
export const discoveryDefaults: Defaulters = {
  "io.k8s.api.discovery.v1.EndpointPort": endpointPort,
};
