/** Applies a field mask to a type: its decoder then skips all other fields as unknown. */
import type { Resolve } from "../decode/type-plan.ts";
import type { FieldMask } from "../field-mask.ts";
import type { TypeTable, ValueTable } from "../kind.ts";

/** A type with only the fields of a mask, and the resolver of its references. */
export function maskType(
  root: TypeTable,
  rootMask: FieldMask,
  resolve: Resolve,
): { readonly type: TypeTable; readonly resolve: Resolve } {
  const masked = new Map<string, TypeTable>();
  const maskValue = (value: ValueTable, mask: FieldMask | "keys"): ValueTable => {
    if (mask === "keys") return { ...value, elem: { ...value.elem!, isSkipped: true } };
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
    return { ...type, isMasked: true, fields, byName: new Map(fields.map((field) => [field.name, field])) };
  };
  return { type: maskStruct(root, rootMask), resolve: (ref) => masked.get(ref) ?? resolve(ref) };
}
