/** Services: cluster IPs and node ports are allocated and released in the same txn as the Service itself. */
import type { Service } from "@quorate/schema/api/core/v1";
import type { ResourceStore } from "../resource-store.ts";
import type { KindHooks } from "../verbs/write-environment.ts";
import type { ServiceAddresses } from "./service-addresses.ts";
import type { ServicePorts } from "./service-ports.ts";

/** The hooks of a server's Services; `caughtUp` resolves once their caches have all acknowledged writes. */
export function serviceHooks(
  addresses: ServiceAddresses,
  ports: ServicePorts,
  caughtUp: () => Promise<unknown>,
): KindHooks {
  return {
    async companions(given, stored, context) {
      if (context.subresource !== "" && given) return [];
      await caughtUp();
      const [next, current] = [given as Service | undefined, stored as Service | undefined];
      const bitmap = await ports.bitmapFor(next, current);
      return [
        ...addresses.companions(next, current, context),
        ...ports.companions(next, current, context.dryRun, bitmap),
      ];
    },
  };
}

/**
 * Up to 1.36, kube-apiserver deletes a Service's Endpoints itself, without admission. The Service's deletion
 * succeeds even if that fails.
 */
export function deleteEndpoints(endpoints: () => ResourceStore): NonNullable<KindHooks["afterRemoval"]> {
  return async ({ metadata }, { now, userName, userGroups }) => {
    const { namespace = "", name = "" } = metadata;
    await endpoints()
      .delete(namespace, name, {}, { namespace, subresource: "", now, userName, userGroups, dryRun: false })
      .catch(() => {});
  };
}
