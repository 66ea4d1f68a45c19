/** The flags of a server. Quorate and kube-apiserver get the same command line. */
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { freePorts } from "@quorate/base/free-ports";
import { type Certificates, makeCertificates } from "@quorate/bench/certificates";

/** Case files with equal profiles share a server. */
export interface Profile {
  /** All alpha and beta feature gates and API versions. */
  readonly alpha?: boolean;
  /** Further flags, as `--name=value`. */
  readonly flags?: readonly string[];
  /** Files that flags name as `{dir}/<name>`. */
  readonly files?: Readonly<Record<string, string>>;
}

/** A running server of either kind. */
export interface Server {
  readonly port: number;
  /** Of an administrator. */
  readonly credentials: Certificates["credentials"];
  stop(): Promise<void>;
}

const ALPHA = ["--feature-gates=AllAlpha=true,AllBeta=true", "--runtime-config=api/all=true"];
const LISTS = new Set(["--feature-gates", "--runtime-config", "--enable-admission-plugins"]);

/** Equal for profiles that can share a server. */
export function profileName({ alpha, flags = [], files }: Profile): string {
  return [alpha ? "alpha" : "default", ...flags, ...(files ? [JSON.stringify(files)] : [])].join(" ");
}

/** Writes certificates and the profile's files into `directory`, and picks a free port. */
export async function prepareServer(profile: Profile, directory: string) {
  const files = await makeCertificates(directory);
  for (const [name, text] of Object.entries(profile.files ?? {})) {
    await writeFile(join(directory, name), text.replaceAll("{dir}", directory));
  }
  const port = (await freePorts(1))[0]!;
  const flags = new Map<string, string>([
    ["--secure-port", String(port)],
    ["--bind-address", "127.0.0.1"],
    ["--advertise-address", "127.0.0.1"],
    ["--endpoint-reconciler-type", "none"],
    ["--client-ca-file", files.ca],
    ["--tls-cert-file", files.cert],
    ["--tls-private-key-file", files.key],
    ["--service-account-issuer", "https://kubernetes.default.svc"],
    ["--service-account-key-file", files.serviceAccountKey],
    ["--service-account-signing-key-file", files.serviceAccountKey],
    ["--service-cluster-ip-range", "10.96.0.0/16"],
    ["--authorization-mode", "Node,RBAC"],
    ["--allow-privileged", "true"],
    ["--enable-admission-plugins", "NodeRestriction"],
  ]);
  for (const flag of [...(profile.alpha ? ALPHA : []), ...(profile.flags ?? [])]) {
    const [name = "", value = "true"] = flag.replaceAll("{dir}", directory).split(/=(.*)/);
    flags.set(name, LISTS.has(name) && flags.has(name) ? `${flags.get(name)},${value}` : value);
  }
  return { port, credentials: files.credentials, args: [...flags].map((flag) => flag.join("=")) };
}
