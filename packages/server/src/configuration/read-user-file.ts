/**
 * Reads --token-auth-file and --basic-auth-file: CSV with one user per line. Semicolons and tabs, as
 * spreadsheets write them, are accepted too.
 *
 *   31ada4fd-adec-460c-809a-9e56ceb75269,jane,1042,"developers,testers"
 */
import type { FileUser } from "@quorate/auth";
import { CodedError } from "@quorate/base";
import { readTextFile } from "@quorate/host/read-text-file";

/** A flag, its file, the name of the first column, and the callback for warnings about ignored lines. */
export interface UserFile {
  readonly flag: string;
  readonly file: string;
  readonly secret: "token" | "password";
  readonly warn: (text: string) => void;
}

/** Throws BAD_FLAGS that names flag, file and line. */
export async function readUserFile({ flag, file, secret, warn }: UserFile): Promise<FileUser[]> {
  const text = await readTextFile(flag, file);
  const fail = (line: number, why: string): never => {
    throw new CodedError("BAD_FLAGS", `${flag} ${file}, line ${line}: ${why}`);
  };
  const users: FileUser[] = [];
  for (const { line, fields } of readRecords(text, fail)) {
    if (fields.length < 3) {
      fail(line, `must have at least 3 columns (${secret}, user name, user uid), found ${fields.length}`);
    }
    const [trimmed = "", name = "", uid = "", groups = ""] = fields.map((field) => field.trim());
    // A password may begin or end with a space; no header can carry such a token.
    const first = secret === "password" ? fields[0]! : trimmed;
    // Safety: a header row must not become a token.
    if (first === "" || name === "") {
      const what = first === "" ? secret : "user name";
      warn(`${flag} ${file}, line ${line}: the ${what} is empty, and the line is ignored`);
      continue;
    }
    users.push({
      secret: first,
      name,
      uid,
      groups: groups === "" ? [] : groups.split(",").map((group) => group.trim()),
    });
  }
  return users;
}

interface CsvRecord {
  readonly line: number;
  readonly fields: readonly string[];
}

/** The first separator that gives every line three columns. */
function separatorOf(text: string): string {
  const lines = text
    .replace(/"[^"]*"/g, "x")
    .split(/[\r\n]/)
    .filter((line) => line.trim() !== "");
  return [",", ";", "\t"].find((one) => lines.every((line) => line.split(one).length >= 3)) ?? ",";
}

/** RFC 4180, with any line end; empty lines are skipped. */
function* readRecords(text: string, fail: (line: number, why: string) => never): Generator<CsvRecord> {
  let line = 1;
  let start = 1;
  let fields: string[] = [];
  const separator = separatorOf(text);
  // A quoted field (in which "" is one quote) or an unquoted one, followed by its terminator.
  const field = new RegExp(
    `(?: *"((?:[^"]|"")*)" *|([^"${separator}\r\n]*))(${separator}|\r\n|\r|\n|$)`,
    "y",
  );
  while (field.lastIndex < text.length || fields.length > 0) {
    const match = field.exec(text);
    if (match === null) return fail(line, 'a " must enclose the whole field, and be doubled within it');
    const [whole, quoted, plain = "", end] = match;
    fields.push(quoted === undefined ? plain : quoted.replaceAll('""', '"'));
    line += whole.match(/\r\n|\r|\n/g)?.length ?? 0;
    if (end === separator) continue;
    const isEmpty = fields.length === 1 && fields[0]!.trim() === "" && quoted === undefined;
    if (!isEmpty) yield { line: start, fields };
    fields = [];
    start = line;
  }
}
