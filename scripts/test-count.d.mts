/** The part of `test-count.mjs` that its test uses. */
export class TestCount {
  readLine(line: string): void;
  summary(): string[];
}
