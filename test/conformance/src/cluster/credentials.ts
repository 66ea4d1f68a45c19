/** The cluster's certificates, made by `quorate certs` for either kind of control plane. */
import { readFileSync, writeFileSync } from "node:fs";
import { isReady } from "@quorate/bench/ready";
import { type CommandLine, run } from "../rig/command.ts";
import { sandboxPath } from "../rig/machine.ts";
import { GATEWAY } from "../rig/sandbox.ts";
import { API_PORT, API_URL, MEMBERS, SERVICE_CIDR } from "./addresses.ts";

/** A file of `quorate certs`, such as `ca.crt` or `m1-apiserver.key`. */
export function pkiFile(name: string): string {
  return sandboxPath("state/certs/authorities", name);
}

/** Makes the CAs, the members' certificates and the administrator's. */
export async function makeCertificates(quorate: CommandLine): Promise<void> {
  const members = MEMBERS.map(({ name, address }) => `${name}=${address},${GATEWAY}`);
  const flags = [`--out=${sandboxPath("state/certs")}`, `--service-cluster-ip-range=${SERVICE_CIDR}`];
  await run([...quorate, "certs", ...flags, ...members]);
}

/** Whether the API server at this address is ready. */
export function isApiServerReady(address: string): Promise<boolean> {
  const read = (name: string) => readFileSync(pkiFile(name), "utf8");
  const credentials = { ca: read("ca.crt"), cert: read("admin.crt"), key: read("admin.key") };
  return isReady(`https://${address}:${API_PORT}`, credentials);
}

/** Signs a client certificate for a subject such as `/O=group/CN=user`; returns its kubeconfig's path. */
export async function makeKubeconfig(name: string, subject: string): Promise<string> {
  const [certificate, key] = [pkiFile(`user-${name}.crt`), pkiFile(`user-${name}.key`)];
  await run([
    "openssl",
    ..."req -x509 -noenc -newkey ec -pkeyopt ec_paramgen_curve:P-256".split(" "),
    ...["-addext", "basicConstraints=CA:false", "-addext", "extendedKeyUsage=clientAuth"],
    ...["-CA", pkiFile("ca.crt"), "-CAkey", pkiFile("ca.key")],
    ...["-subj", subject, "-out", certificate, "-keyout", key],
  ]);
  const data = (file: string) => readFileSync(file, "base64");
  const cluster = { server: API_URL, "certificate-authority-data": data(pkiFile("ca.crt")) };
  const user = { "client-certificate-data": data(certificate), "client-key-data": data(key) };
  const kubeconfig = {
    apiVersion: "v1",
    kind: "Config",
    clusters: [{ name: "conformance", cluster }],
    users: [{ name, user }],
    contexts: [{ name, context: { cluster: "conformance", user: name } }],
    "current-context": name,
  };
  const path = sandboxPath("state", `${name}.kubeconfig`);
  writeFileSync(path, JSON.stringify(kubeconfig), { mode: 0o600 });
  return path;
}
