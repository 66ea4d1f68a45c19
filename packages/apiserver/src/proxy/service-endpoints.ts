/** The endpoints of a Service, from its EndpointSlices. */
import type { Random } from "@quorate/base";
import {
  hasField,
  type JsonObject,
  type KubernetesObject,
  labelSelectorFromSet,
  numberIn,
  objectIn,
  objectsIn,
  stringIn,
  stringsIn,
} from "@quorate/object";
import type { ObjectStores } from "@quorate/registry";

/** One address that accepts requests. */
export interface ServiceEndpoint {
  readonly host: string;
  readonly port: number;
  /** The targetRef, usually a pod; {} if there is none. */
  readonly target: JsonObject;
}

const SERVICE_LABEL = "kubernetes.io/service-name";

/**
 * The ready endpoints of the named port, in random order; addresses of the Service's first family come first.
 */
export async function readyEndpoints(
  stores: ObjectStores,
  random: Random,
  { metadata, spec }: KubernetesObject,
  portName: string,
): Promise<ServiceEndpoint[]> {
  const [family] = stringsIn(spec, "ipFamilies");
  const { items } = await stores.store("discovery.k8s.io", "endpointslices").list({
    namespace: metadata.namespace!,
    labelSelector: labelSelectorFromSet({ [SERVICE_LABEL]: metadata.name! }),
    resourceVersion: "0",
  });
  const ranked = items.flatMap((item) => {
    const slice = item.decodeSparsely();
    const isOther = stringIn(slice, "addressType") !== family;
    return endpointsOf(slice, portName).map((endpoint) => ({
      endpoint,
      rank: random.next() + (isOther ? 1 : 0),
    }));
  });
  return ranked.sort((a, b) => a.rank - b.rank).map(({ endpoint }) => endpoint);
}

function endpointsOf(slice: KubernetesObject, portName: string): ServiceEndpoint[] {
  const port = objectsIn(slice, "ports").find(
    (one) => stringIn(one, "name") === portName && hasField(one, "port"),
  );
  if (port === undefined) return [];
  return objectsIn(slice, "endpoints").flatMap((endpoint) => {
    // Compat: only the first address counts.
    const [host] = stringsIn(endpoint, "addresses");
    if (objectIn(endpoint, "conditions").ready === false || host === undefined) return [];
    return [{ host, port: numberIn(port, "port"), target: objectIn(endpoint, "targetRef") }];
  });
}
