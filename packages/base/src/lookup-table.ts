/** Tables that are looked up by strings which may come from a client or a file. */

/**
 * Takes the prototype off an object literal, so that `constructor`, `toString` and `__proto__` are absent
 * like any other unknown key. The tidy test asks for it on every table that is declared with string keys.
 */
export function lookupTable<Value>(entries: Record<string, NoInfer<Value>> = {}): Record<string, Value> {
  // Unlike `Object.create(null)`, this keeps V8's fast properties.
  return Object.setPrototypeOf(entries, null);
}
