/** Which node a kubelet's user stands for. */
import type { UserInfo } from "../../authentication/user-info.ts";

const USER_PREFIX = "system:node:";
const NODES_GROUP = "system:nodes";

/** The node's name ("" for a kubelet that names none); undefined where the user is no node. */
export function nodeOf(user: UserInfo): string | undefined {
  if (!user.name.startsWith(USER_PREFIX) || !user.groups.includes(NODES_GROUP)) return undefined;
  return user.name.slice(USER_PREFIX.length);
}
