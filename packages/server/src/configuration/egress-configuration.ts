/**
 * Reads --egress-selector-config-file: the proxy (Konnectivity) to nodes, pods and services. Errors are
 * reported before anything starts.
 */
import type { EgressSettings } from "@quorate/apiserver";
import { CodedError } from "@quorate/base";
import { readTextFile } from "@quorate/host/read-text-file";
import { readYamlFile } from "@quorate/host/read-yaml-file";
import { fieldOf, hasField, type JsonObject, objectIn, objectsIn, stringIn } from "@quorate/object";

const FLAG = "--egress-selector-config-file";
const NAMES = ["cluster", "controlplane", "etcd"];
const PROTOCOLS = ["Direct", "HTTPConnect", "GRPC"];

/** Undefined where everything is reached directly. Throws BAD_FLAGS that names flag, file, field and fix. */
export async function readEgressSettings(file: string): Promise<EgressSettings | undefined> {
  const fail = (what: string): never => {
    throw new CodedError("BAD_FLAGS", `${FLAG} ${file}: ${what}`);
  };
  const configuration = await readYamlFile(FLAG, file);
  const [kind, version] = [stringIn(configuration, "kind"), stringIn(configuration, "apiVersion")];
  if (kind !== "EgressSelectorConfiguration" || !/^apiserver\.k8s\.io\/v1(alpha1|beta1)$/.test(version)) {
    fail("kind must be EgressSelectorConfiguration, and apiVersion apiserver.k8s.io/v1beta1");
  }
  let settings: EgressSettings | undefined;
  const seen = new Set<string>();
  for (const [index, selection] of objectsIn(configuration, "egressSelections").entries()) {
    const field = `egressSelections[${index}]`;
    const name = stringIn(selection, "name").toLowerCase();
    if (!NAMES.includes(name)) fail(`${field}.name "${name}" is none of ${NAMES.join(", ")}`);
    if (seen.has(name)) fail(`${field}.name "${name}" is given twice`);
    seen.add(name);
    const connection = objectIn(selection, "connection");
    const protocol = stringIn(connection, "proxyProtocol");
    if (!PROTOCOLS.includes(protocol)) {
      fail(`${field}.connection.proxyProtocol "${protocol}" is none of ${PROTOCOLS.join(", ")}`);
    }
    if (protocol === "Direct") {
      if (hasField(connection, "transport")) fail(`${field}.connection.transport must be absent for Direct`);
      continue;
    }
    if (name !== "cluster") fail(`${field}: only "cluster" supports a proxy; ${name} must be Direct`);
    const transport = objectIn(connection, "transport");
    settings = await readTransport(protocol, transport, (what) =>
      fail(`${field}.connection.transport${what}`),
    );
  }
  return settings;
}

async function readTransport(
  protocol: string,
  transport: JsonObject,
  fail: (what: string) => never,
): Promise<EgressSettings> {
  const [tcp, uds] = [fieldOf(transport, "tcp"), fieldOf(transport, "uds")];
  if (tcp && uds) fail(": tcp and uds can't both be set");
  if (uds) {
    const path = stringIn(uds, "udsName");
    if (path === "") fail(".uds.udsName must name a socket");
    return { protocol: protocol as EgressSettings["protocol"], at: { path } };
  }
  if (protocol === "GRPC") fail(".uds must be set for GRPC");
  if (!tcp) fail(": one of tcp and uds must be set");
  const text = stringIn(tcp, "url");
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url?.protocol !== "http:" && url?.protocol !== "https:") {
    return fail(`.tcp.url "${text}" must begin with http:// or https://`);
  }
  const isSecure = url.protocol === "https:";
  const at = { host: url.hostname.replace(/^\[|\]$/g, ""), port: Number(url.port) || (isSecure ? 443 : 80) };
  const tls = objectIn(tcp, "tlsConfig");
  if (!isSecure) {
    if (hasField(tcp, "tlsConfig")) fail(".tcp.tlsConfig must be absent for http://");
    return { protocol: "HTTPConnect", at };
  }
  const read = async (name: string): Promise<string> => {
    const path = stringIn(tls, name);
    if (path === "") fail(`.tcp.tlsConfig.${name} must name a file`);
    return readTextFile(FLAG, path);
  };
  const serverName = stringIn(tls, "tlsServerName");
  return {
    protocol: "HTTPConnect",
    at: {
      ...at,
      tls: {
        cert: await read("clientCert"),
        key: await read("clientKey"),
        ca: stringIn(tls, "caBundle") === "" ? undefined : await read("caBundle"),
        serverName: serverName === "" ? undefined : serverName,
      },
    },
  };
}
