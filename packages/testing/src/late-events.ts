/** Simulated nodes don't wait for their Events, so one can arrive after the reset of its object. */

import { type Kv, textOf } from "@quorate/mvcc";
import { objectIn, parseJson, stringIn } from "@quorate/object";

const FIRST = Buffer.from([0]);

function uidIn(value: Uint8Array, field: string): string {
  try {
    return stringIn(objectIn(parseJson(Buffer.from(value).toString()), field), "uid");
  } catch {
    // An encrypted object.
    return "";
  }
}

/** Deletes each new Event about an object that was deleted during the last reset. */
export class LateEvents {
  readonly #removed = new Set<string>();
  #isResetting = false;

  constructor(kv: Kv) {
    kv.watch(
      { key: FIRST, rangeEnd: FIRST, prevKv: true },
      {
        batch: ({ changes }) => {
          for (const { type, kv: now, prevKv } of changes) {
            if (type === "delete") {
              if (this.#isResetting && prevKv) this.#removed.add(uidIn(prevKv.value, "metadata"));
            } else if (this.#isLate(now.key, now.value)) {
              const success = [{ op: "delete-range", request: { key: now.key } } as const];
              // It fails only once the store is closed.
              kv.txn({ compare: [], success, failure: [] }).catch(() => {});
            }
          }
        },
        closed: () => {},
      },
    );
  }

  /** Runs a reset, and notes what it deletes. */
  async during(reset: () => Promise<void>): Promise<void> {
    this.#removed.clear();
    this.#isResetting = true;
    await reset().finally(() => {
      this.#isResetting = false;
    });
  }

  #isLate(key: Uint8Array, value: Uint8Array): boolean {
    if (this.#removed.size === 0 || !textOf(key).includes("/events/")) return false;
    const uid = uidIn(value, "involvedObject");
    return uid !== "" && this.#removed.has(uid);
  }
}
