/**
 * Who may import whom: the arrows between packages, third parties at their places, and no way around
 * package.json.
 */
import { isBuiltin } from "node:module";
import { folderOf, type PackageFile, type Project, type SourceFile, type SourceImport } from "./project.ts";

/** Product packages and what each may import; `types:` allows only what vanishes at run time. */
const ARROWS: Readonly<Record<string, readonly string[]>> = {
  base: [],
  raft: ["base"],
  mvcc: ["base"],
  object: ["base"],
  cel: ["base", "object"],
  flow: ["base", "metrics"],
  http2: ["base"],
  streams: ["base"],
  page: [],
  codec: ["base", "object"],
  pki: ["object"],
  metrics: [],
  config: ["base", "types:object", "types:metrics"],
  disk: ["base", "types:raft", "types:mvcc"],
  replica: ["base", "metrics", "raft", "mvcc"],
  "etcd-api": ["base", "metrics", "types:mvcc", "http2", "pki"],
  host: ["base", "disk", "codec"],
  schema: ["base", "object"],
  crd: ["base", "object", "cel", "pki", "schema"],
  kinds: ["base", "object", "cel", "pki", "schema", "crd"],
  openapi: ["base", "object", "schema", "crd"],
  registry: ["base", "types:mvcc", "object", "schema", "crd", "kinds"],
  webhook: ["base", "object", "codec", "http2", "types:registry"],
  client: ["base", "object", "webhook", "host"],
  auth: ["base", "object", "cel", "pki", "types:metrics", "config", "registry", "webhook"],
  admission: [
    "base",
    "object",
    "cel",
    "pki",
    "types:metrics",
    "config",
    "schema",
    "kinds",
    "registry",
    "webhook",
    "auth",
  ],
  audit: ["base", "object", "types:metrics", "config", "webhook", "auth"],
  encryption: ["base", "types:mvcc", "object", "types:metrics", "config", "types:schema", "registry"],
  controllers: ["base", "object", "pki", "schema", "crd", "kinds", "registry", "admission", "client"],
  apiserver: [
    "base",
    "object",
    "config",
    "codec",
    "cel",
    "flow",
    "http2",
    "streams",
    "metrics",
    "schema",
    "kinds",
    "openapi",
    "registry",
    "webhook",
    "auth",
    "types:admission",
    "types:audit",
    "types:encryption",
  ],
  "simulated-nodes": ["base", "object", "streams", "client"],
  "cluster-pki": ["base", "pki", "host", "registry", "auth", "types:apiserver", "client"],
  backup: ["base", "mvcc", "disk", "replica", "etcd-api", "host"],
  "store-server": [
    "base",
    "mvcc",
    "object",
    "metrics",
    "codec",
    "pki",
    "disk",
    "replica",
    "etcd-api",
    "host",
    "cluster-pki",
    "backup",
  ],
  server: [
    "base",
    "types:mvcc",
    "object",
    "metrics",
    "page",
    "config",
    "replica",
    "host",
    "types:schema",
    "kinds",
    "registry",
    "webhook",
    "client",
    "auth",
    "admission",
    "audit",
    "encryption",
    "controllers",
    "apiserver",
    "cluster-pki",
    "backup",
    "store-server",
  ],
  "local-cluster": [
    "base",
    "disk",
    "types:replica",
    "host",
    "registry",
    "simulated-nodes",
    "cluster-pki",
    "store-server",
    "server",
    "client",
  ],
  testing: [
    "base",
    "mvcc",
    "object",
    "codec",
    "host",
    "registry",
    "client",
    "auth",
    "controllers",
    "apiserver",
    "cluster-pki",
    "server",
    "local-cluster",
  ],
  quorate: [
    "base",
    "types:mvcc",
    "object",
    "codec",
    "flow",
    "host",
    "kinds",
    "registry",
    "client",
    "auth",
    "types:apiserver",
    "simulated-nodes",
    "cluster-pki",
    "backup",
    "store-server",
    "server",
    "local-cluster",
    "testing",
  ],
};

/** Libraries with one home. Any other library may be used where its package.json lists it. */
const THIRD_PARTY_HOMES: Readonly<Record<string, readonly string[]>> = {
  "@aws-sdk/client-s3": ["backup"],
  koa: ["apiserver"],
  "@koa/router": ["apiserver"],
  "js-yaml": ["codec"],
  "prom-client": ["metrics"],
  asn1js: ["pki"],
  level: ["disk"],
  "classic-level": ["disk"],
  msgpackr: ["disk", "replica"],
};

/** Packages without a library of others: they are meant to be read whole. */
const WITHOUT_THIRD_PARTIES = new Set(["base", "raft", "mvcc", "object", "cel", "flow", "http2"]);

function packageNameOf(specifier: string): string {
  return specifier
    .split("/")
    .slice(0, specifier.startsWith("@") ? 2 : 1)
    .join("/");
}

function checkProductImport(owner: string, specifier: string, typeOnly: boolean): string | undefined {
  const target = specifier === "quorate" ? "quorate" : specifier.slice("@quorate/".length).split("/")[0]!;
  if (!(target in ARROWS)) return `product code must not use ${specifier}`;
  if (target === owner) return "a package imports its own files by path, not by its name";
  const allowed = ARROWS[owner] ?? [];
  if (allowed.includes(target) || (typeOnly && allowed.includes(`types:${target}`))) return undefined;
  return `${owner} must not import ${target}${allowed.includes(`types:${target}`) ? " (only its types)" : ""}`;
}

function checkImport(
  source: SourceFile,
  own: PackageFile,
  { specifier, typeOnly }: SourceImport,
): string | undefined {
  const [group, owner = ""] = own.folder.split("/");
  const isProduct = group === "packages" && source.path.startsWith(`${own.folder}/src/`);
  const name = packageNameOf(specifier);
  if (name === "quorate" || name.startsWith("@quorate/")) {
    if (isProduct) return checkProductImport(owner, specifier, typeOnly);
  } else if (isProduct) {
    const homes = THIRD_PARTY_HOMES[name];
    if (homes && !homes.includes(owner)) return `${name} belongs only in ${homes.join(" and ")}`;
    if (WITHOUT_THIRD_PARTIES.has(owner)) return `${owner} takes no third parties, but imports ${name}`;
  }
  const { dependencies = {}, optionalDependencies = {}, devDependencies = {} } = own.json;
  if (name in dependencies || name in optionalDependencies || (!isProduct && name in devDependencies))
    return undefined;
  if (!isProduct && ["ava", "fast-check", "oxc-parser"].includes(name)) return undefined;
  return `${name} is not in the dependencies of ${own.folder}/package.json`;
}

/** Problems with imports over package borders. */
export function checkArrows(project: Project): string[] {
  const problems: string[] = [];
  const packages = new Map(project.packages.map((entry) => [entry.folder, entry]));
  const root = packages.get("")!;
  for (const source of project.sources) {
    const folder = folderOf(source.path);
    const own = packages.get(folder) ?? root;
    for (const imported of source.imports) {
      const { specifier } = imported;
      if (specifier.startsWith("node:")) continue;
      let problem: string | undefined;
      if (isBuiltin(specifier)) problem = `write node:${specifier}`;
      else if (!specifier.startsWith(".")) problem = checkImport(source, own, imported);
      else if (own.folder && !isInside(source.path, specifier, own.folder))
        problem = `${specifier} leaves the package`;
      if (problem) problems.push(`${source.path}: ${problem}`);
    }
  }
  return problems;
}

function isInside(from: string, specifier: string, folder: string): boolean {
  const path = new URL(specifier, `file:///${from}`).pathname.slice(1);
  return path.startsWith(`${folder}/`);
}
