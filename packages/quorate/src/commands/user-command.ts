/** `quorate user`: kubeconfigs for users other than the admin. RBAC decides what they may do. */

import { existsSync, realpathSync } from "node:fs";
import { resolve } from "node:path";
import { CodedError } from "@quorate/base";
import { shellWord, shownPath } from "@quorate/host/shown-path";
import { list } from "@quorate/server/flag-values";
import { Command, InvalidArgumentError } from "commander";
import { type ClusterFlags, clusterOf, withClusterFlags } from "./cluster-flags.ts";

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
  const { file: kubeconfig } = await clusterOf(flags);
  const { writeUserKubeconfig } = await import("@quorate/cluster-pki/user-kubeconfig");
  const file = resolve(out ?? `${user.replace(/[^\p{L}\p{N}._@-]+/gu, "-")}.kubeconfig`);
  if (existsSync(file) && realpathSync(file) === realpathSync(kubeconfig)) {
    throw new CodedError("BAD_FLAGS", `--out ${out} is the administrator's kubeconfig: choose another file`);
  }
  const isReplaced = existsSync(file);
  await writeUserKubeconfig({ kubeconfig: resolve(kubeconfig), user, groups: group, file });
  const admin = shellWord(shownPath(resolve(kubeconfig)));
  const groups = group.length > 0 ? ` of ${group.join(", ")}` : "";
  const subject = group.length > 0 ? `--group ${shellWord(group[0]!)}` : `--user ${shellWord(user)}`;
  process.stdout.write(
    `${[
      `${isReplaced ? "Replaced" : "Made"} ${shownPath(file)} for ${user}${groups}.`,
      ...(isReplaced ? ["The certificate in the earlier file stays valid until it expires."] : []),
      "What roles are bound to the user decides what it may do, for example",
      `  kubectl --kubeconfig ${admin} create rolebinding ${shellWord(`${group[0] ?? user}-edit`)} \\`,
      `    --clusterrole edit ${subject} --namespace default`,
      `  kubectl --kubeconfig ${shellWord(shownPath(file))} auth can-i --list`,
    ].join("\n")}\n`,
  );
}

/** The command with its subcommands. */
export function userCommand(): Command {
  const add = withClusterFlags(new Command("add"))
    .description("write a kubeconfig for a user, signed by the cluster's CA")
    .argument("<name>", "the user's name", userName)
    .option("--group <names>", "groups that the user is in", list, [])
    .option("--out <file>", "where to (default: <name>.kubeconfig)")
    .action(addUser);
  return new Command("user").description("manage kubeconfigs of users other than the admin").addCommand(add);
}
