/** What is odd about a status that was taken: addresses in a spelling that others may not read. */

import { lookupTable } from "@quorate/base";
import { ipWarnings, type KubernetesObject, objectIn, objectsIn, stringIn } from "@quorate/object";

function balancerWarnings({ status }: KubernetesObject): string[] {
  return objectsIn(objectIn(status, "loadBalancer"), "ingress").flatMap((ingress, index) => {
    const ip = stringIn(ingress, "ip");
    return ip === "" ? [] : ipWarnings(`status.loadBalancer.ingress[${index}]`, ip);
  });
}

function podWarnings({ status }: KubernetesObject): string[] {
  return ["podIPs", "hostIPs"].flatMap((list) =>
    objectsIn(status, list).flatMap((item, index) =>
      ipWarnings(`status.${list}[${index}].ip`, stringIn(item, "ip")),
    ),
  );
}

/** By `group/Kind`. */
export const statusWarningsOfKinds: Readonly<Record<string, (object: KubernetesObject) => string[]>> =
  lookupTable({
    "/Pod": podWarnings,
    "/Service": balancerWarnings,
    "networking.k8s.io/Ingress": balancerWarnings,
  });
