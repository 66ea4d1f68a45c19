/** Runs controllers only while this member is the leader. Leadership changes are handled serially. */
import { type Log, messageOf } from "@quorate/base";
import type { Controller } from "./controller.ts";
import type { Leadership } from "./leadership.ts";

/** Starts and stops the controllers as leadership changes; `stop` resolves once all have stopped. */
export class LeaderControllers implements Controller {
  readonly name = "leader-loops";
  readonly #leadership: Leadership;
  readonly #controllers: readonly Controller[];
  readonly #log: Log;
  #forget: (() => void) | undefined;
  #isRunning = false;
  #isStopped = true;
  #turn: Promise<void> = Promise.resolve();

  constructor(leadership: Leadership, controllers: readonly Controller[], log: Log) {
    this.#leadership = leadership;
    this.#controllers = controllers;
    this.#log = log;
  }

  start(): void {
    this.#isStopped = false;
    this.#forget = this.#leadership.onChange(() => this.#follow());
    this.#follow();
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#forget?.();
    this.#follow();
    await this.#turn;
  }

  #follow(): void {
    this.#turn = this.#turn
      .then(() => this.#bringInLine())
      .catch((error: unknown) => {
        this.#log("error", "failed to start or stop the controllers", { why: messageOf(error) });
      });
  }

  async #bringInLine(): Promise<void> {
    const shouldRun = !this.#isStopped && this.#leadership.isLeader;
    if (shouldRun === this.#isRunning) return;
    this.#isRunning = shouldRun;
    this.#log(
      "info",
      shouldRun ? "this member runs the controllers" : "this member runs no controllers any more",
    );
    if (shouldRun) for (const controller of this.#controllers) controller.start();
    else await Promise.all(this.#controllers.map((controller) => controller.stop()));
  }
}
