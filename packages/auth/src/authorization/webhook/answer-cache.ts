/** Answers that count for a while; of too many, those that were used least recently go. */
import type { Clock } from "@quorate/base";

interface Kept<Answer> {
  readonly answer: Answer;
  readonly untilMs: number;
}

/** By the question's text. */
export class AnswerCache<Answer> {
  readonly #clock: Clock;
  readonly #answersMax: number;
  readonly #answers = new Map<string, Kept<Answer>>();

  constructor(clock: Clock, answersMax: number) {
    this.#clock = clock;
    this.#answersMax = answersMax;
  }

  find(question: string): Answer | undefined {
    const kept = this.#answers.get(question);
    if (kept === undefined) return undefined;
    this.#answers.delete(question);
    if (kept.untilMs <= this.#clock.now()) return undefined;
    this.#answers.set(question, kept);
    return kept.answer;
  }

  keep(question: string, answer: Answer, ttlMs: number): void {
    if (ttlMs <= 0) return;
    const [oldest] = this.#answers.keys();
    if (this.#answers.size >= this.#answersMax) this.#answers.delete(oldest!);
    this.#answers.set(question, { answer, untilMs: this.#clock.now() + ttlMs });
  }
}
