/** A pod's IP addresses, as its kubelet reports them. */
import { type KubernetesObject, objectsIn, stringIn } from "@quorate/object";

/** The first is the one to use; empty if it has not started. */
export function addressesOf({ status }: KubernetesObject): string[] {
  const all = objectsIn(status, "podIPs").map((one) => stringIn(one, "ip"));
  return [...new Set([...all, stringIn(status, "podIP")])].filter((address) => address !== "");
}
