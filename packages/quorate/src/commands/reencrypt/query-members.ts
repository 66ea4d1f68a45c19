/** Sends the same GET to every member of a kubeconfig. */
import { messageOf } from "@quorate/base";
import { ApiClient } from "@quorate/client/api-client";
import { readKubeconfig, readKubeconfigMembers } from "@quorate/client/kubeconfig";
import type { JsonValue } from "@quorate/object";

/** One member's response, or the error. */
export interface MemberResponse {
  readonly name: string;
  readonly response?: JsonValue;
  readonly problem?: string;
}

/** Works with the server of a context (absent: the current one), and closes the client. */
export async function withContext<T>(
  file: string,
  context: string | undefined,
  work: (client: ApiClient) => Promise<T>,
): Promise<T> {
  const client = new ApiClient(await readKubeconfig("--kubeconfig", file, context));
  try {
    return await work(client);
  } finally {
    client.close();
  }
}

/** A GET of `path` to each; rejects only where the signal was raised or the file can't be read. */
export async function queryMembers(
  file: string,
  path: string,
  signal: AbortSignal,
): Promise<readonly MemberResponse[]> {
  const members = (await readKubeconfigMembers(file)).filter(({ context }) => context !== undefined);
  const servers = members.length > 0 ? members : [{ name: "server", context: undefined }];
  return Promise.all(
    servers.map(async ({ name, context }) => {
      try {
        return { name, response: await withContext(file, context, (client) => client.get(path, signal)) };
      } catch (error) {
        signal.throwIfAborted();
        return { name, problem: messageOf(error) };
      }
    }),
  );
}
