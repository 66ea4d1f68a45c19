/**
 * The name in the path of a proxy subresource: the object's name with a scheme and a port around it.
 *
 *   /api/v1/namespaces/a/services/https:web:8443/proxy  ->  https, web, 8443
 */
import { badRequest, objectJson } from "@quorate/object";

/** `name`, `name:port` or `scheme:name:port`; absent parts are "". */
export interface ProxiedName {
  readonly scheme: "" | "http" | "https";
  readonly name: string;
  /** A number or a name. */
  readonly port: string;
}

/** Throws a 400 where the name has another form; `kind` is for its message. */
export function proxiedName(text: string, kind: string): ProxiedName {
  const parts = text.split(":");
  const [scheme, name, port] = parts.length === 3 ? parts : ["", ...parts, ""];
  const isKnown = scheme === "" || scheme === "http" || scheme === "https";
  if (!isKnown || !name || parts.length > 3) {
    throw badRequest(`invalid ${kind} request ${objectJson(text)}`);
  }
  return { scheme, name, port: port ?? "" };
}
