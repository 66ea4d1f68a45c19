/** The sourceIPs of a request, as in kube-apiserver's audit events. */
import type { IncomingHttpHeaders } from "node:http";
import { isIP } from "node:net";

const MAPPED = /^::ffff:(?=\d+\.)/;

/** The addresses in the proxy headers, in order, then the connection's peer; without duplicates. */
export function sourceIPs(headers: IncomingHttpHeaders, remoteAddress: string | undefined): string[] {
  const forwarded = headers["x-forwarded-for"];
  const real = headers["x-real-ip"];
  if (forwarded === undefined && real === undefined) {
    return remoteAddress ? [remoteAddress.replace(MAPPED, "")] : [];
  }
  const said = [
    ...(forwarded === undefined ? [] : String(forwarded).split(",")),
    ...(real === undefined ? [] : [String(real)]),
  ];
  const all = [...said, remoteAddress ?? ""].map((address) => address.trim().replace(MAPPED, ""));
  return [...new Set(all.filter((address) => isIP(address) !== 0))];
}
