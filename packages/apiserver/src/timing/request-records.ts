/**
 * Stores the records of slow requests and of explicitly requested ones in separate buffers, so that neither
 * evicts the other. Each is stored serialized, so that it retains nothing of the request.
 */
import type { RequestRecord } from "./request-record.ts";

/** Bound: records of each kind; a newer one evicts the oldest. */
const RECORDS_MAX = 500;

/** The records of one process. */
export class RequestRecords {
  readonly #slow = new Ring();
  readonly #asked = new Ring();

  keep(record: RequestRecord, isSlow: boolean): void {
    (isSlow ? this.#slow : this.#asked).add(JSON.stringify(record));
  }

  /** The newest first. */
  all(): readonly RequestRecord[] {
    const records = [...this.#slow.texts, ...this.#asked.texts].map(
      (text) => JSON.parse(text) as RequestRecord,
    );
    return records.sort((a, b) => b.receivedAt - a.receivedAt);
  }
}

class Ring {
  readonly texts: string[] = [];
  #next = 0;

  add(text: string): void {
    this.texts[this.#next] = text;
    this.#next = (this.#next + 1) % RECORDS_MAX;
  }
}
