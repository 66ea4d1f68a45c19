/** Compilation errors as cel-go prints them: position, message, the source line and a caret. */

/** One error; `at` is a position in UTF-16 units, undefined if it has none. */
export interface Issue {
  readonly at: number | undefined;
  readonly message: string;
}

/** Bound: further errors are only counted. */
const ISSUES_MAX = 100;
const SNIPPET_MAX = 16_384;

/** All errors of one expression. */
export class Issues {
  readonly source: string;
  readonly #found: Issue[] = [];
  #count = 0;

  constructor(source: string) {
    this.source = source;
  }

  get isEmpty(): boolean {
    return this.#count === 0;
  }

  add(at: number | undefined, message: string): void {
    this.#count++;
    if (this.#found.length < ISSUES_MAX) this.#found.push({ at, message });
  }

  /** In source order. */
  get list(): readonly Issue[] {
    return this.#found.toSorted((a, b) => (a.at ?? -1) - (b.at ?? -1));
  }

  /** `ERROR: <input>:1:5: ...` with the line and a caret below, an issue after the other. */
  toString(): string {
    const texts = this.list.map((issue) => this.#format(issue));
    if (this.#count > ISSUES_MAX) texts.push(`${this.#count - ISSUES_MAX} more errors were truncated`);
    return texts.join("\n");
  }

  #format({ at, message }: Issue): string {
    if (at === undefined) return `ERROR: <input>:-1:0: ${message}`;
    const lineStart = this.source.lastIndexOf("\n", at - 1) + 1;
    const lineEnd = this.source.indexOf("\n", lineStart);
    const line = this.source.slice(lineStart, lineEnd < 0 ? undefined : lineEnd);
    const before = Array.from(this.source.slice(lineStart, at));
    const number = this.source.slice(0, lineStart).split("\n").length;
    const head = `ERROR: <input>:${number}:${before.length + 1}: ${message}`;
    if (Buffer.byteLength(line) > SNIPPET_MAX) return head;
    const dots = before.map((char) => (char.charCodeAt(0) < 0x80 ? "." : "．")).join("");
    const isWide = (line.charCodeAt(at - lineStart) || 0) >= 0x80;
    return `${head}\n | ${line.replaceAll("\t", " ")}\n | ${dots}${isWide ? "＾" : "^"}`;
  }
}
