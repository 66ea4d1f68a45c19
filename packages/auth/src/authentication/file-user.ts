/** Users that a file names, each with what it shows: the lines of --token-auth-file and --basic-auth-file. */
import { type UserInfo, withAuthenticatedGroup } from "./user-info.ts";

/** One line. */
export interface FileUser {
  /** The token or the password. */
  readonly secret: string;
  readonly name: string;
  readonly uid: string;
  readonly groups: readonly string[];
}

/** Whom a line names. */
export function userOfFile({ name, uid, groups }: FileUser): UserInfo {
  return withAuthenticatedGroup({ name, uid, groups, extra: {} });
}
