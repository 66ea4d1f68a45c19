/** `quorate user`: issues, lists and revokes users' client certificates. RBAC decides what they may do. */

import { existsSync, realpathSync } from "node:fs";
import { resolve } from "node:path";
import { CodedError, escapeControlCharacters } from "@quorate/base";
import { shellWord, shownPath } from "@quorate/host/shown-path";
import { list } from "@quorate/server/flag-values";
import { Command, InvalidArgumentError } from "commander";
import { type OutputForm, outputOption, printOutput } from "../terminal/output.ts";
import { renderTable } from "../terminal/render-table.ts";
import { type ClusterFlags, clusterOf, withClusterFlags } from "./cluster-flags.ts";
import type { Selection } from "./user/user-certificates.ts";

/** As long as a certificate's common name may be. */
const NAME_LENGTH_MAX = 64;

interface UserFlags extends ClusterFlags {
  readonly group: string[];
  readonly out?: string;
}

function userName(text: string): string {
  const length = [...text].length;
  if (length > 0 && length <= NAME_LENGTH_MAX && !/\p{Cc}/u.test(text)) return text;
  throw new InvalidArgumentError(
    `A name has 1 to ${NAME_LENGTH_MAX} characters, without control characters.`,
  );
}

async function addUser(user: string, flags: UserFlags): Promise<void> {
  const { group, out } = flags;
  const cluster = await clusterOf(flags);
  const { file: kubeconfig } = cluster;
  const { writeUserKubeconfig } = await import("@quorate/cluster-pki/user-kubeconfig");
  const file = resolve(out ?? `${user.replace(/[^\p{L}\p{N}._@-]+/gu, "-")}.kubeconfig`);
  if (existsSync(file) && realpathSync(file) === realpathSync(kubeconfig)) {
    throw new CodedError("BAD_FLAGS", `--out ${out} is the administrator's kubeconfig: choose another file`);
  }
  const isReplaced = existsSync(file);
  const pem = await writeUserKubeconfig({ kubeconfig: resolve(kubeconfig), user, groups: group, file });
  const warning = await (await import("./user/user-certificates.ts")).recordIssued(cluster, pem);
  const admin = shellWord(shownPath(resolve(kubeconfig)));
  const groups = group.length > 0 ? ` of ${group.join(", ")}` : "";
  const subject = group.length > 0 ? `--group ${shellWord(group[0]!)}` : `--user ${shellWord(user)}`;
  process.stdout.write(
    `${[
      `${isReplaced ? "Replaced" : "Made"} ${shownPath(file)} for ${user}${groups}.`,
      ...(isReplaced
        ? ["The certificate in the earlier file stays valid until it expires or is revoked."]
        : []),
      ...(warning ? [escapeControlCharacters(warning)] : []),
      "What roles are bound to the user decides what it may do, for example",
      `  kubectl --kubeconfig ${admin} create rolebinding ${shellWord(`${group[0] ?? user}-edit`)} \\`,
      `    --clusterrole edit ${subject} --namespace default`,
      `  kubectl --kubeconfig ${shellWord(shownPath(file))} auth can-i --list`,
    ].join("\n")}\n`,
  );
}

async function listUsers(flags: ClusterFlags & { readonly output: OutputForm }): Promise<void> {
  const { withClient } = await import("@quorate/client/find-cluster");
  const { listCertificates } = await import("./user/user-certificates.ts");
  const cluster = await clusterOf(flags);
  const records = await withClient(cluster, (client) => listCertificates(client, cluster));
  const second = (time = "") => time.replace(/\.\d+Z$/, "Z");
  const rows = records.map(({ user, groups = [], serial, notAfter, revokedAt }) => [
    user,
    groups.join(","),
    serial ?? "(all until then)",
    second(notAfter),
    revokedAt ? `revoked ${second(revokedAt)}` : "valid",
  ]);
  const heading = ["USER", "GROUPS", "SERIAL", "EXPIRES", "STATUS"];
  await printOutput(records, flags.output, () => renderTable([heading, ...rows]));
}

function serialNumber(text: string): string {
  const hex = text.replaceAll(":", "").toUpperCase();
  if (/^[\dA-F]+$/.test(hex)) return hex;
  throw new InvalidArgumentError('It must be hexadecimal, as "quorate user list" shows it.');
}

/** `revoke` or `unrevoke`, which select certificates in the same way. */
function revocationCommand(name: "revoke" | "unrevoke"): Command {
  return withClusterFlags(new Command(name))
    .argument("[name]", "the user: all certificates issued until now", userName)
    .option("--serial <hex>", "only the certificate with this serial number", serialNumber)
    .option("--file <file>", "only the certificate in this file: PEM, DER or a kubeconfig")
    .action(async (user: string | undefined, flags: ClusterFlags & Selection) => {
      if (((user ?? flags.serial) === undefined) === (flags.file === undefined)) {
        throw new CodedError("BAD_FLAGS", "give either a user's name or --serial, or --file");
      }
      const { withClient } = await import("@quorate/client/find-cluster");
      const { revoke, unrevoke } = await import("./user/user-certificates.ts");
      const cluster = await clusterOf(flags);
      const lines = await withClient(cluster, async (client) => {
        if (name === "unrevoke") return unrevoke(client, cluster, { ...flags, user });
        const report = await revoke(client, cluster, { ...flags, user });
        if (!report.isEnforced) process.exitCode = 1;
        return report.lines;
      });
      process.stdout.write(`${lines.map((line) => escapeControlCharacters(line)).join("\n")}\n`);
    });
}

/** The command with its subcommands. */
export function userCommand(): Command {
  const add = withClusterFlags(new Command("add"))
    .description("write a kubeconfig for a user, signed by the cluster's CA")
    .argument("<name>", "the user's name", userName)
    .option("--group <names>", "groups that the user is in", list, [])
    .option("--out <file>", "where to (default: <name>.kubeconfig)")
    .action(addUser);
  const listing = withClusterFlags(new Command("list"))
    .description("show the client certificates on record, and which are revoked")
    .addOption(outputOption("table"))
    .action(listUsers);
  const revoke = revocationCommand("revoke")
    .description("reject client certificates on every member, and close their connections")
    .option("--force", "also a certificate of the cluster itself, or of another CA");
  return new Command("user")
    .description("issue, list and revoke the client certificates of users")
    .addCommand(add)
    .addCommand(listing)
    .addCommand(revoke)
    .addCommand(revocationCommand("unrevoke").description("lift a revocation"));
}
