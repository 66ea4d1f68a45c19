/** service-lb-controller, in place of a cloud provider's: gives LoadBalancer Services an address. */
import { isIP } from "node:net";
import type { Log } from "@quorate/base";
import { hasField, type KubernetesObject, objectIn, objectsIn, stringIn } from "@quorate/object";
import type { ObjectCache } from "./object-cache.ts";
import { OwnerController } from "./owner-controller.ts";

/** The host part of 198.18.0.0/16, which RFC 2544 reserves for tests. */
const HOSTS = 65_534;

function addressesOf({ status }: KubernetesObject): string[] {
  return objectsIn(objectIn(status, "loadBalancer"), "ingress").map((one) => stringIn(one, "ip"));
}

/** The controller; it runs until it is stopped. Nothing listens on the addresses. */
export function loadBalancerController(services: ObjectCache, log: Log): OwnerController {
  // Addresses are handed out in rotation, so concurrent reconciles never pick the same one.
  let last = 0;
  const allocate = (): string => {
    const taken = new Set([...services.all()].flatMap(addressesOf));
    for (let tries = 0; tries < HOSTS; tries++) {
      last = (last % HOSTS) + 1;
      const address = `198.18.${last >> 8}.${last & 255}`;
      if (!taken.has(address)) return address;
    }
    throw new Error("all LoadBalancer addresses are in use");
  };
  return new OwnerController({
    name: "service-lb-controller",
    kind: "Service",
    log,
    owners: services,
    owned: [],
    sync: async (service) => {
      const { spec, metadata } = service;
      if (stringIn(spec, "type") !== "LoadBalancer" || hasField(spec, "loadBalancerClass")) return;
      if (addressesOf(service).length > 0) return;
      const requested = stringIn(spec, "loadBalancerIP");
      const ingress = [{ ip: isIP(requested) ? requested : allocate() }];
      await services.patchStatus(service, { loadBalancer: { ingress } }, metadata.resourceVersion);
    },
  });
}
