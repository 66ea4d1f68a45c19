/**
 * Sums up what AVA prints: a line with a tick is a passed test, the summary counts failed and skipped ones
 * ("1 test failed", "1 uncaught exception", ...). A run that ended badly without saying a failure counts as
 * one: nothing fails silently.
 */
const PASSED = /^\s*[✔√] /;
const FAILED =
  /^\s*(\d+) (?:tests? failed|hooks? failed|unhandled rejections?|uncaught exceptions?|tests? remained pending)/;
const SKIPPED = /^\s*(\d+) tests? (?:skipped|todo)/;
const BROKEN = /^\s*[✘×] (?!\[)/;
const CROSSED = /^\s*[✘×] |^\s*(?:Uncaught exception|Unhandled rejection) in /;
/** AVA explains the failed tests between two such lines, and ends with its summary. */
const RULE = /^\s*─$/;
const SUMMARY = /^\s*\d+ (?:tests?|hooks?|unhandled|uncaught) /;
const EXPLAINED_LINES_MAX = 60;

export class TestCount {
  passed = 0;
  failed = 0;
  skipped = 0;
  #failedBefore = 0;
  #failures = [];
  #explanations = [];
  #isExplaining = false;

  /** Adds one check that has no summary of its own. */
  add(title, exitCode) {
    this[exitCode === 0 ? "passed" : "failed"]++;
    if (exitCode !== 0) this.#failures.push(`  ✘ ${title}`);
  }

  /** The last lines of the output repeat the failures, since a CI service may keep only a log's end. */
  summary() {
    const repeated = [...this.#explanations.slice(0, EXPLAINED_LINES_MAX), ...this.#failures];
    const total = `${this.passed} passed, ${this.failed} failed, ${this.skipped} skipped`;
    return this.failed === 0 ? [total] : ["== failures", ...repeated, "", total];
  }

  startRun() {
    this.#failedBefore = this.failed;
  }

  /** One line of output, without colours. */
  readLine(line) {
    this.#noteFailure(line);
    const failed = FAILED.exec(line);
    const skipped = SKIPPED.exec(line);
    if (failed) this.failed += Number(failed[1]);
    else if (skipped) this.skipped += Number(skipped[1]);
    else if (BROKEN.test(line)) this.failed++;
    else if (PASSED.test(line)) this.passed++;
  }

  endRun(exitCode) {
    if (exitCode !== 0 && this.failed === this.#failedBefore) this.failed++;
  }

  #noteFailure(line) {
    if (RULE.test(line) || SUMMARY.test(line)) this.#isExplaining = RULE.test(line);
    else if (CROSSED.test(line)) this.#failures.push(line);
    else if (this.#isExplaining && line.trim() !== "") this.#explanations.push(line);
  }
}
