/** Sends the same GET to every member of a kubeconfig. */
import { messageOf } from "@quorate/base";
import { ApiClient } from "@quorate/client/api-client";
import { type JsonValue, objectsIn, stringIn } from "@quorate/object";
import { readYamlFile } from "@quorate/server/read-yaml-file";
import { readWebhookKubeconfig } from "@quorate/server/webhook-kubeconfig";

/** What contexts of members begin with, as `quorate` writes them. */
const PREFIX = "quorate-";

/** One member's response, or the error. */
export interface MemberResponse {
  readonly name: string;
  readonly answer?: JsonValue;
  readonly problem?: string;
}

/** The members by name: those whose contexts `quorate` has written, else whatever the file means. */
async function contextsOf(file: string): Promise<readonly (string | undefined)[]> {
  const names = objectsIn(await readYamlFile("--kubeconfig", file), "contexts").map((one) =>
    stringIn(one, "name"),
  );
  const members = names.filter((name) => name.startsWith(PREFIX));
  return members.length > 0 ? members : [undefined];
}

/** Works with the server of a context (absent: the current one), and closes the client. */
export async function withContext<T>(
  file: string,
  context: string | undefined,
  work: (client: ApiClient) => Promise<T>,
): Promise<T> {
  const client = new ApiClient(await readWebhookKubeconfig("--kubeconfig", file, context));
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
  const contexts = await contextsOf(file);
  return Promise.all(
    contexts.map(async (context) => {
      const name = context?.slice(PREFIX.length) ?? "server";
      try {
        return { name, answer: await withContext(file, context, (client) => client.get(path, signal)) };
      } catch (error) {
        signal.throwIfAborted();
        return { name, problem: messageOf(error) };
      }
    }),
  );
}
