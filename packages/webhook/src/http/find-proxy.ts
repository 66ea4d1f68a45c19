/** Which proxy a URL is reached through: a kubeconfig's `proxy-url`, else HTTPS_PROXY, HTTP_PROXY and NO_PROXY. */
import { BlockList, isIP } from "node:net";
import type { HttpProxy } from "./http-proxy.ts";

/** A proxy at an address. */
export type ProxyAddress = Exclude<HttpProxy, { readonly path: string }>;

type Environment = Readonly<Record<string, string | undefined>>;

/** Host and port of an http or https URL, an IPv6 address without its brackets. */
export function addressOf({ protocol, hostname, port }: URL): {
  readonly host: string;
  readonly port: number;
} {
  return { host: hostname.replace(/^\[|\]$/g, ""), port: Number(port || (protocol === "https:" ? 443 : 80)) };
}

/** Throws an Error where it is no http or https proxy; its message leaves out the password. */
export function parseProxy(text: string): ProxyAddress {
  const url = URL.parse(text.includes("://") ? text : `http://${text}`);
  if (url?.protocol !== "http:" && url?.protocol !== "https:") {
    throw new Error(
      `the proxy must be an http or https URL${url ? `, not ${url.protocol.slice(0, -1)}` : ""}`,
    );
  }
  const user = Buffer.from(decodeURIComponent(`${url.username}:${url.password}`));
  return {
    ...addressOf(url),
    tls: url.protocol === "https:" ? {} : undefined,
    authorization: url.username === "" ? undefined : `Basic ${user.toString("base64")}`,
  };
}

/** As Go's ProxyFromEnvironment: undefined for loopback and what NO_PROXY names. Throws as `parseProxy`. */
export function findProxy(url: URL, environment: Environment = process.env): ProxyAddress | undefined {
  const variable = (name: string) => environment[name] || environment[name.toLowerCase()] || "";
  const proxy = variable(url.protocol === "https:" ? "HTTPS_PROXY" : "HTTP_PROXY");
  if (proxy === "") return undefined;
  const { host, port } = addressOf(url);
  const rules = ["127.0.0.0/8", "::1", ...variable("NO_PROXY").toLowerCase().split(",")];
  const isDirect = host === "localhost" || rules.some((rule) => isExcepted(rule.trim(), host, port));
  return isDirect ? undefined : parseProxy(proxy);
}

/** `*`, an address, a CIDR, `example.com` with its subdomains, or `.example.com` for those alone; maybe `:port`. */
function isExcepted(rule: string, host: string, port: number): boolean {
  if (rule === "*") return true;
  const [, withPort, rulePort] = isIP(rule) ? [] : (/^\[?(.*?)\]?:(\d+)$/.exec(rule) ?? []);
  if (rulePort !== undefined && Number(rulePort) !== port) return false;
  const [name = "", bits] = (withPort ?? rule).split("/");
  if (isIP(name)) return isIP(name) === isIP(host) && isInRange(host, name, bits);
  const suffix = name.replace(/^(\*?\.)?/, ".");
  return name !== "" && (host === name || host.endsWith(suffix));
}

function isInRange(address: string, network: string, bits: string | undefined): boolean {
  const [family, bitsMax] = isIP(address) === 4 ? (["ipv4", 32] as const) : (["ipv6", 128] as const);
  if (bits !== undefined && !(/^\d+$/.test(bits) && Number(bits) <= bitsMax)) return false;
  const range = new BlockList();
  range.addSubnet(network, Number(bits ?? bitsMax), family);
  return range.check(address, family);
}
