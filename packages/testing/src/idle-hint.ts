/**
 * Tells the author of a test that forgot `stop()` why the process does not end. The control plane keeps its
 * process alive on purpose, since scripts start one for other programs. jest and ava report this themselves,
 * and vitest ends anyway; Node's test runner and mocha wait silently.
 */
import type { Clock, Timer } from "@quorate/base";

const IDLE_MS = 5_000;
const CHECK_MS = 1_000;

function isUnderSilentRunner(): boolean {
  const { env, execArgv, argv } = process;
  if (env["VITEST"] || env["JEST_WORKER_ID"]) return false;
  const isNodeTest = env["NODE_TEST_CONTEXT"] !== undefined || execArgv.includes("--test");
  return isNodeTest || /(\.test\.[cm]?[jt]s|mocha(\.js)?)$/.test(argv[1] ?? "");
}

/** Prints one hint once the control plane has had no request for five seconds. */
export class IdleHint {
  readonly #clock: Clock;
  #usedAt: number;
  #timer: Timer | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#usedAt = clock.now();
  }

  /** Notes a request. */
  used(): void {
    this.#usedAt = this.#clock.now();
  }

  start(url: string): void {
    this.used();
    if (isUnderSilentRunner()) this.#check(url);
  }

  stop(): void {
    this.#timer?.cancel();
  }

  #check(url: string): void {
    // A test that waits for a child process is still running.
    if (process.getActiveResourcesInfo().includes("ProcessWrap")) this.used();
    if (this.#clock.now() - this.#usedAt < IDLE_MS) {
      this.#timer = this.#clock.setTimer(CHECK_MS, () => this.#check(url));
      return;
    }
    process.stderr.write(
      `quorate: the idle control plane at ${url} keeps ${process.argv[1]} running; ` +
        "if the tests are done, call stop() on it and on each fork: after(() => plane.stop())\n",
    );
  }
}
