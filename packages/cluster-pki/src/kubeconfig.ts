/**
 * The administrator's kubeconfig: a context for every member, the first one current, credentials embedded.
 */
import { readFile } from "node:fs/promises";
import type { WriteFile } from "@quorate/host/locked-writer";
import { writeFileAtomically } from "@quorate/host/write-file-atomically";
import { sec1Key } from "./sec1-key.ts";

/** The servers and the user of a kubeconfig; the administrator by default. */
export interface KubeconfigContent {
  /** The CA that signed the serving certificates, as PEM. */
  readonly authority: string;
  readonly admin: { readonly certificate: string; readonly key: string };
  readonly user?: string;
  readonly members: readonly { readonly name: string; readonly endpoint: string }[];
}

/** What to write, and where. */
export interface KubeconfigOptions extends KubeconfigContent {
  readonly file: string;
}

const ADMINISTRATOR = "quorate-admin";

/** Context and cluster of a member; the first one also has the plain name. */
const contextOf = (member: string) => `quorate-${member}`;

function base64(text: string): string {
  return Buffer.from(text).toString("base64");
}

/**
 * The kubeconfig as YAML. Rendered without a library, which would slow every start: a member compares the
 * result with the existing file.
 */
export function renderKubeconfig({
  authority,
  admin,
  members,
  user = ADMINISTRATOR,
}: KubeconfigContent): string {
  // A name may contain YAML syntax; JSON strings are valid YAML.
  const userName = /^[\w-]+$/.test(user) ? user : JSON.stringify(user);
  const cluster = (name: string, endpoint: string) => [
    `  - name: ${name}`,
    "    cluster:",
    `      server: ${endpoint}`,
    `      certificate-authority-data: ${base64(authority)}`,
  ];
  const context = (name: string) => [
    `  - name: ${name}`,
    "    context:",
    `      cluster: ${name}`,
    `      user: ${userName}`,
  ];
  const first = members[0]!;
  return [
    "apiVersion: v1",
    "kind: Config",
    "current-context: quorate",
    "clusters:",
    ...cluster("quorate", first.endpoint),
    ...members.flatMap((member) => cluster(contextOf(member.name), member.endpoint)),
    "contexts:",
    ...context("quorate"),
    ...members.flatMap((member) => context(contextOf(member.name))),
    "users:",
    `  - name: ${userName}`,
    "    user:",
    `      client-certificate-data: ${base64(admin.certificate)}`,
    `      client-key-data: ${base64(sec1Key(admin.key))}`,
    "",
  ].join("\n");
}

/** Writes it where it differs from what is there, readable by its owner only. */
export async function writeKubeconfig(
  options: KubeconfigOptions,
  writeFile: WriteFile = writeFileAtomically,
): Promise<void> {
  const content = renderKubeconfig(options);
  if ((await readFile(options.file, "utf8").catch(() => undefined)) === content) return;
  await writeFile(options.file, content, 0o600);
}
