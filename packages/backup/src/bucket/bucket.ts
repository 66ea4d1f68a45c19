/** The `Bucket` port: named objects that appear whole or not at all. Names are paths with slashes. */

/** An entry of a listing. */
export interface BucketObject {
  readonly name: string;
  readonly bytes: number;
}

/** The content of an object, in chunks that the receiver may keep. */
export type Chunks = AsyncIterable<Uint8Array> | Iterable<Uint8Array>;

/** Calls reject with BACKUP_UNAVAILABLE, naming the place and the cause. */
export interface Bucket {
  /** Its URL without parameters or a trailing slash, for messages. */
  readonly url: string;
  /**
   * Durable at return; replaces an existing object. If `chunks` throws, so does this, and nothing is stored.
   */
  put(name: string, chunks: Chunks): Promise<void>;
  /** Rejects with BACKUP_MISSING if there is no such object. */
  get(name: string): AsyncIterable<Uint8Array>;
  /** The objects in `folder` whose names sort after `after`, in order. */
  list(folder: string, after?: string): AsyncIterable<BucketObject>;
  /** The names of the folders at the top. */
  folders(): Promise<readonly string[]>;
  /** An object that does not exist is no error. */
  remove(name: string): Promise<void>;
  /** Removes what interrupted uploads below `folder` have left, if they began before `time`. */
  removeUnfinished(folder: string, time: number): Promise<void>;
  /** Ends the requests in progress. */
  close(): void;
}
