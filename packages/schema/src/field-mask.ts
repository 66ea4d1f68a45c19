/** Field masks: the parts of an object that a reader needs, so that no others have to be decoded. */

/**
 * By field name: `true` for the whole value, `"keys"` for a map whose values may be left empty, or the mask
 * of a struct or of the structs in a list.
 */
export interface FieldMask {
  readonly [name: string]: true | "keys" | FieldMask;
}

/** `T` with only the fields of a mask: a reader of this type can't read any other. */
export type Masked<T, Mask> = Mask extends true
  ? T
  : Mask extends "keys"
    ? Record<keyof T, unknown>
    : T extends readonly (infer Item)[]
      ? Masked<Item, Mask>[]
      : T extends object
        ? {
            [Name in keyof T as Name extends keyof Mask ? Name : never]: Masked<
              T[Name],
              Mask[Name & keyof Mask]
            >;
          }
        : T;
