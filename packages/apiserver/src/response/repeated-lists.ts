/**
 * Caches the bodies of repeated large lists (a thundering herd): every node lists the Services after a
 * restart, and a flood repeats one request. From the second list of the very same objects on, the chunks are
 * joined only once. Objects are compared by identity, so that nothing stale or foreign can be sent.
 *
 * Bound: LISTS_MAX lists and BYTES_MAX of pieces, those that slow clients are still reading included.
 */
import type { Clock, Timer } from "@quorate/base";
import { giveBlocks } from "@quorate/http2";
import type { ListResult, StoredObject } from "@quorate/registry";
import type { EncodedList } from "./deflated-items.ts";

const LISTS_MAX = 8;
const BYTES_MIN = 128 << 10;
const BYTES_MAX = 32 << 20;
/** A list is evicted after this long without a request, or up to twice that. */
const TTL_MS = 1_000;

/** The items of a list in one encoding, and what closes it. */
export interface ListBody {
  /** Without the head. */
  readonly length: number;
  /** The bytes before the items, which differ between lists of the same objects. */
  head(result: ListResult): Buffer;
  /** The whole body, in pooled blocks that the caller must release. */
  chunks(head: Buffer): Generator<Buffer>;
  /** The same for compression in runs. */
  inRuns(head: Buffer): EncodedList;
}

/** A list that was sent a moment ago. */
class RepeatedList {
  readonly form: string;
  readonly items: readonly StoredObject[];
  readonly body: ListBody;
  /** The number of responses in flight; they update it themselves. */
  readers = 0;
  isWanted = true;
  readonly #pieces: Buffer[] = [];
  readonly #source: Generator<Buffer>;

  constructor(form: string, items: readonly StoredObject[], body: ListBody) {
    this.form = form;
    this.items = items;
    this.body = body;
    this.#source = body.chunks(Buffer.alloc(0));
  }

  /** After the head, all readers share the same buffers, each built by the first reader that needs it. */
  *chunks(head: Buffer): Generator<Buffer> {
    yield head;
    for (let at = 0; at < this.#pieces.length || this.#makePiece(); at++) yield this.#pieces[at]!;
  }

  #makePiece(): boolean {
    const { done, value } = this.#source.next();
    if (done) return false;
    this.#pieces.push(Buffer.from(value));
    giveBlocks([value]);
    return true;
  }
}

/** The cached lists of one server. A form is a version and an encoding. */
export class RepeatedLists {
  readonly #clock: Clock;
  /** The newest first. */
  #lists: RepeatedList[] = [];
  #timer: Timer | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  find(form: string, items: readonly StoredObject[]): RepeatedList | undefined {
    const list = this.#lists.find((one) => one.form === form && areSame(one.items, items));
    if (list !== undefined) list.isWanted = true;
    return list;
  }

  /** If the cache is full, evicts the oldest list without readers. */
  note(form: string, items: readonly StoredObject[], body: ListBody): void {
    if (body.length < BYTES_MIN || body.length > BYTES_MAX) return;
    const lists = this.#lists;
    while (
      lists.length >= LISTS_MAX ||
      lists.reduce((sum, one) => sum + one.body.length, body.length) > BYTES_MAX
    ) {
      const unread = lists.findLastIndex(({ readers }) => readers === 0);
      if (unread < 0) return;
      lists.splice(unread, 1);
    }
    lists.unshift(new RepeatedList(form, items, body));
    this.#timer ??= this.#clock.setTimer(TTL_MS, this.#forget);
  }

  readonly #forget = (): void => {
    this.#lists = this.#lists.filter(({ isWanted, readers }) => isWanted || readers > 0);
    for (const list of this.#lists) list.isWanted = false;
    this.#timer = this.#lists.length > 0 ? this.#clock.setTimer(TTL_MS, this.#forget) : undefined;
  };
}

function areSame(items: readonly StoredObject[], others: readonly StoredObject[]): boolean {
  if (items.length !== others.length) return false;
  for (let i = 0; i < items.length; i++) if (items[i] !== others[i]) return false;
  return true;
}
