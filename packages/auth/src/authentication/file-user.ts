/** The users of --token-auth-file and --basic-auth-file, each with its credential. */
import { type UserInfo, withAuthenticatedGroup } from "./user-info.ts";

/** One line. */
export interface FileUser {
  /** The token or the password. */
  readonly secret: string;
  readonly name: string;
  readonly uid: string;
  readonly groups: readonly string[];
}

/** The UserInfo of a line. */
export function userOfFile({ name, uid, groups }: FileUser): UserInfo {
  return withAuthenticatedGroup({ name, uid, groups, extra: {} });
}
