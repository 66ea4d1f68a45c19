/** Field masks: the parts of an object that a reader needs, so that no others have to be decoded. */
import type { Resolve } from "./decode/type-plan.ts";
import type { TypeTable, ValueTable } from "./kind.ts";

/** By field name: `true` for the whole value, or the mask of a struct or of the structs in a list. */
export interface FieldMask {
  readonly [name: string]: true | FieldMask;
}

/** `T` with only the fields of a mask: a reader of this type can't read any other. */
export type Masked<T, Mask> = Mask extends true
  ? T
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

/** A type with only the fields of a mask, and the resolver of its references. */
export function maskType(
  root: TypeTable,
  rootMask: FieldMask,
  resolve: Resolve,
): { readonly type: TypeTable; readonly resolve: Resolve } {
  const masked = new Map<string, TypeTable>();
  const maskValue = (value: ValueTable, mask: FieldMask): ValueTable => {
    if (value.elem) return { ...value, elem: maskValue(value.elem, mask) };
    const type = maskStruct(resolve(value.ref!), mask);
    const ref = `${value.ref}#${masked.size}`;
    masked.set(ref, type);
    return { ...value, ref };
  };
  const maskStruct = (type: TypeTable, mask: FieldMask): TypeTable => {
    const fields = type.fields.flatMap((field) => {
      if (!Object.hasOwn(mask, field.name)) return [];
      const inner = mask[field.name]!;
      return [inner === true ? field : { ...field, value: maskValue(field.value, inner) }];
    });
    return { ...type, fields, byName: new Map(fields.map((field) => [field.name, field])) };
  };
  return { type: maskStruct(root, rootMask), resolve: (ref) => masked.get(ref) ?? resolve(ref) };
}
