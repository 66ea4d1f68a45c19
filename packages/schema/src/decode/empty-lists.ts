/**
 * Decoding leaves out an empty list, as Go's encoding does. The few rules that tell it from an absent one ask
 * here, so that field tracking, admission and storage never see the difference.
 */

const emptyLists = new WeakMap<object, readonly string[]>();

/** Records the fields of a decoded struct that were sent as `[]`. */
export function rememberEmptyLists(struct: object, fields: readonly string[]): void {
  emptyLists.set(struct, fields);
}

/** Whether a field was sent as `[]`. Known where `TypePlan.notesEmptyLists` is set; not of a copy. */
export function wasSentEmpty(struct: object, field: string): boolean {
  return emptyLists.get(struct)?.includes(field) === true;
}
