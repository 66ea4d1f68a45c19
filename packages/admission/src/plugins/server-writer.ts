/** The server as the author of a write. */

/** The user and field manager of the writes that plugins make themselves. */
export const SERVER_WRITER = {
  userName: "system:apiserver",
  userGroups: ["system:masters"],
  dryRun: false,
  manager: "kube-apiserver",
} as const;
