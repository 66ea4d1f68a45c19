/** Sends the same GET to every member of a cluster. */
import { CodedError, messageOf } from "@quorate/base";
import { type FoundCluster, withClient } from "@quorate/client/find-cluster";
import type { JsonValue } from "@quorate/object";

/** One member's response, or the error. */
export interface MemberResponse {
  readonly name: string;
  readonly response?: JsonValue;
  readonly problem?: string;
}

/** A GET of `path` to each; rejects only if the signal was raised. */
export function queryMembers(
  { endpoint, members }: FoundCluster,
  path: string,
  signal: AbortSignal,
): Promise<readonly MemberResponse[]> {
  return Promise.all(
    members.map(async ({ name, url }) => {
      try {
        const response = await withClient({ endpoint, urls: [url] }, (client) => client.get(path, signal));
        return { name, response };
      } catch (error) {
        signal.throwIfAborted();
        return { name, problem: messageOf(error) };
      }
    }),
  );
}

/** Throws API_REFUSED with every member's problem if none has responded. */
export function requireResponse(members: readonly Pick<MemberResponse, "name" | "problem">[]): void {
  if (members.some(({ problem }) => problem === undefined)) return;
  throw new CodedError("API_REFUSED", members.map(({ name, problem }) => `${name}: ${problem}`).join("; "));
}
