/**
 * Finds all rejected flags with a validation that throws for the first: the flag that an error is about is
 * left out, and the rest is validated again.
 */
import { messageOf } from "@quorate/base";

/** A flag, and what becomes of it. */
export interface FlagFinding {
  readonly flag: string;
  /** `unchecked`: its value or its effect is not known here. */
  readonly result: "rejected" | "ignored" | "warning" | "unchecked";
  readonly reason: string;
}

interface Flag {
  readonly name: string;
  readonly words: string[];
}

function flagsIn(args: readonly string[]): Flag[] {
  const flags: Flag[] = [];
  for (const word of args) {
    const name = /^--?([a-z][^=]*)/i.exec(word)?.[1];
    const last = flags.at(-1);
    if (name !== undefined) flags.push({ name: `--${name.replaceAll("_", "-")}`, words: [word] });
    else if (last?.words.length === 1 && !last.words[0]!.includes("=")) last.words.push(word);
    else flags.push({ name: word, words: [word] });
  }
  return flags;
}

/** The flags that a message names, in its order. Go's flag package writes them with one dash. */
function namesIn(message: string): string[] {
  const matches = message.matchAll(/(?<![\w/.-])--?([a-z][\w-]*)/gi);
  return [...matches].map(([, name]) => `--${name!.replaceAll("_", "-")}`);
}

/** `accepted` is what `validate` returns for the other flags; undefined if no flag explains its error. */
export async function findRejectedFlags<Result>(
  args: readonly string[],
  validate: (args: readonly string[]) => Promise<Result>,
): Promise<{ readonly findings: FlagFinding[]; readonly accepted?: Result }> {
  const findings: FlagFinding[] = [];
  const attempt = (flags: readonly Flag[]): Promise<{ accepted?: Result; error?: string }> =>
    validate(flags.flatMap(({ words }) => words)).then(
      (accepted) => ({ accepted }),
      (error: unknown) => ({
        error: messageOf(error)
          .replace(/^error: /, "")
          .replaceAll("\n", " "),
      }),
    );
  let flags = flagsIn(args);
  const leaveOut = (flag: Flag, result: FlagFinding["result"], reason: string) => {
    findings.push({ flag: flag.name, result, reason });
    flags = flags.filter((other) => other !== flag);
  };
  const findCause = async (error: string): Promise<Flag | undefined> => {
    const named = namesIn(error).flatMap((name) => flags.filter((flag) => flag.name === name));
    for (const flag of new Set([...named, ...flags])) {
      if ((await attempt(flags.filter((other) => other !== flag))).error !== error) return flag;
    }
    return named[0];
  };

  for (const flag of flags) {
    const variable = /\$\([\w.-]+\)|\$\{\w+\}|(?<=^|=)\$[A-Z_]+$/.exec(flag.words.at(-1)!)?.[0];
    if (variable) leaveOut(flag, "unchecked", `the value of ${variable} is not known here`);
  }
  // Bound: each round leaves out a flag.
  for (;;) {
    const { accepted, error } = await attempt(flags);
    if (error === undefined) return { findings, accepted };
    const cause = await findCause(error);
    if (cause === undefined)
      return { findings: [...findings, { flag: "", result: "rejected", reason: error }] };
    const isLeftOut = (name: string) => name !== cause.name && findings.some(({ flag }) => flag === name);
    const needed = namesIn(error).find(isLeftOut);
    if (needed) leaveOut(cause, "unchecked", `it depends on ${needed}`);
    else leaveOut(cause, "rejected", error);
  }
}
