/**
 * Watch progress for etcd versions whose progress notifications are unreliable: before 3.4.31, and from 3.5.0
 * to 3.5.12, one may overtake the events that it covers (etcd-io/etcd#15220, #17507). Events are ordered,
 * though. So a marker key is written: a watch that has delivered it has delivered everything before. Such
 * watches also cover the marker key, which is hidden from their owners.
 */
import type { Change, WatchRequest, WatchSink } from "@quorate/mvcc";

/** Whether an etcd of that version sends progress notifications only after the events. */
export function isProgressTrusted(version: string): boolean {
  const [major = 0, minor = 0, patch = 0] = version.split(/[.+-]/, 3).map(Number);
  if (major !== 3) return major > 3;
  if (minor === 4) return patch >= 31;
  if (minor === 5) return patch >= 13;
  return minor > 5;
}

/** Writes the marker key; concurrent callers share one write. */
export class ProgressMark {
  readonly key: Uint8Array;
  readonly #write: () => Promise<unknown>;
  #underWay: Promise<boolean> | undefined;

  constructor(key: Uint8Array, write: () => Promise<unknown>) {
    this.key = key;
    this.#write = write;
  }

  /** Resolves with false if the store rejects the write: it is full, or the permission is missing. */
  write(): Promise<boolean> {
    this.#underWay ??= this.#write()
      .then(
        () => true,
        () => false,
      )
      .finally(() => {
        this.#underWay = undefined;
      });
    return this.#underWay;
  }
}

/** The request extended to `key`, and a sink that passes only the requested keys on to `sink`. */
export function withMark(
  request: WatchRequest,
  sink: WatchSink,
  key: Uint8Array,
): readonly [WatchRequest, WatchSink] {
  const end = endOf(request);
  const isMark = ({ kv }: Change): boolean => Buffer.compare(kv.key, key) === 0;
  const isWanted = ({ type, kv }: Change): boolean =>
    Buffer.compare(kv.key, request.key) >= 0 &&
    (!end || Buffer.compare(kv.key, end) < 0) &&
    !(type === "put" ? request.noPut : request.noDelete);
  const { noPut: _, noDelete: __, ...rest } = request;
  const markEnd = behind(key);
  const wide: WatchRequest = {
    ...rest,
    key: Buffer.compare(key, request.key) < 0 ? key : request.key,
    rangeEnd: end ? (Buffer.compare(markEnd, end) > 0 ? markEnd : end) : ALL_BEHIND,
  };
  const narrow: WatchSink = {
    batch: ({ revision, changes }) => {
      const wanted = changes.filter((change) => !isMark(change) && isWanted(change));
      // A batch with only the marker is progress; so is a notification of the store that is trusted anyway.
      const isProgress = changes.length === 0 || changes.some(isMark);
      if (wanted.length > 0 || isProgress) sink.batch({ revision, changes: wanted });
    },
    closed: (error) => sink.closed(error),
  };
  return [wide, narrow];
}

/** etcd's range end for "all keys from this one on". */
const ALL_BEHIND = Buffer.of(0);

function behind(key: Uint8Array): Buffer {
  return Buffer.concat([key, Buffer.of(0)]);
}

/** Undefined for a range without an end. */
function endOf({ key, rangeEnd }: WatchRequest): Uint8Array | undefined {
  if (!rangeEnd || rangeEnd.length === 0) return behind(key);
  return rangeEnd.length === 1 && rangeEnd[0] === 0 ? undefined : rangeEnd;
}
