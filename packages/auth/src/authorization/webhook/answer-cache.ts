/** Answers that count for a while; of too many, those that were used least recently go. */
import { BoundedCache, type Clock } from "@quorate/base";

interface Kept<Answer> {
  readonly answer: Answer;
  readonly untilMs: number;
}

/** By the question's text. */
export class AnswerCache<Answer> {
  readonly #clock: Clock;
  readonly #answers: BoundedCache<string, Kept<Answer>>;

  constructor(clock: Clock, answersMax: number) {
    this.#clock = clock;
    this.#answers = new BoundedCache(answersMax);
  }

  find(question: string): Answer | undefined {
    const kept = this.#answers.touch(question);
    if (kept !== undefined && kept.untilMs > this.#clock.now()) return kept.answer;
    this.#answers.delete(question);
    return undefined;
  }

  keep(question: string, answer: Answer, ttlMs: number): void {
    if (ttlMs <= 0) return;
    this.#answers.set(question, { answer, untilMs: this.#clock.now() + ttlMs });
  }
}
