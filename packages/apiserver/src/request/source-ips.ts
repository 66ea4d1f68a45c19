/** Where a request comes from, as the reference's audit events say it. */
import type { IncomingHttpHeaders } from "node:http";
import { isIP } from "node:net";

const MAPPED = /^::ffff:(?=\d+\.)/;

/** What proxies say of the client, in their order, then the other end of the connection; each once. */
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
