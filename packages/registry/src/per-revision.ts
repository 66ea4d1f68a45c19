/** What admission, authentication and controllers read from an object, computed once for each revision. */
import type { StoredObject } from "./stored-object.ts";

/**
 * Memoizes `read`; its results are shared and must not be changed. Bound: a result lives as long as the watch
 * cache holds its revision.
 */
export function perRevision<Result extends NonNullable<unknown>>(
  read: (stored: StoredObject) => Result,
): (stored: StoredObject) => Result {
  const results = new WeakMap<StoredObject, Result>();
  return (stored) => {
    let result = results.get(stored);
    if (result === undefined) {
      result = read(stored);
      results.set(stored, result);
    }
    return result;
  };
}
