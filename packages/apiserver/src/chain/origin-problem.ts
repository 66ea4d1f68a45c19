/** Validates a CORS origin pattern, so that flags can be checked before a server starts. */
import { messageOf } from "@quorate/base";

/** Undefined if the pattern is valid. */
export async function originProblem(pattern: string): Promise<string | undefined> {
  const { CorsFilter } = await import("./cors-filter.ts");
  try {
    new CorsFilter([pattern]);
    return undefined;
  } catch (error) {
    return messageOf(error);
  }
}
