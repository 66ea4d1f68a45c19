/** Picks a field of an object by its kind's table, and changes it. */
import type { FieldTable, TypeTable } from "@quorate/schema";
import type { Changes } from "../changes.ts";
import { isFields } from "../exact-json.ts";
import { SCHEMA } from "../script.ts";
import type { Dice } from "./dice.ts";
import { FieldValues, type Slot, WRONG_TYPES } from "./field-values.ts";

/** What a mutation may do. */
export interface MutationScope {
  /** Changes `status`, instead of everything else. */
  readonly isStatus: boolean;
  /** Values keep their types, as protobuf needs. */
  readonly isTyped: boolean;
}

/** The player depends on these, and cases/machinery covers them. */
const SKIPPED = /^(kind|apiVersion|metadata\.(name|namespace|uid|resourceVersion|selfLink|managedFields))$/;
const sizes = new Map<string, number>();

/** The number of fields below a value, to three levels. */
function sizeOf({ value }: Slot, depth = 3): number {
  const ref = (value.elem ?? value).type === "struct" && (value.elem ?? value).ref;
  if (!ref || depth === 0) return 1;
  const key = `${ref} ${depth}`;
  if (!sizes.has(key)) {
    sizes.set(
      key,
      SCHEMA.resolve(ref).fields.reduce((sum, field) => sum + sizeOf(field, depth - 1), 1),
    );
  }
  return sizes.get(key)!;
}

function rootFields({ fields }: TypeTable, isStatus: boolean): FieldTable[] {
  return fields.filter(({ name }) => !SKIPPED.test(name) && (name === "status") === isStatus);
}

/** How many cases a kind deserves: larger kinds get more. */
export function weightOfKind(type: TypeTable): number {
  return Math.sqrt(type.fields.reduce((sum, field) => sum + sizeOf(field), 0));
}

/** Changes one field: to another value, an odd or mistyped one, to nothing, or with an item repeated. */
export function mutation(dice: Dice, type: TypeTable, object: unknown, scope: MutationScope): Changes {
  const values = new FieldValues(dice);
  const child = (fields: readonly FieldTable[], parent: unknown, prefix: string): Changes => {
    const heldBy = ({ name }: FieldTable) => (isFields(parent) ? parent[name] : undefined);
    const field = dice.weighted(
      fields.filter(({ name }) => !SKIPPED.test(prefix + name)),
      (one) => (one.name === "metadata" ? 0.7 : Math.sqrt(sizeOf(one)) * (heldBy(one) === undefined ? 1 : 2)),
    );
    return change(field, heldBy(field), prefix + field.name);
  };
  const change = (slot: Slot, held: unknown, path: string): Changes => {
    const { type, ref, elem } = slot.value;
    const fields = type === "struct" ? SCHEMA.resolve(ref!).fields : [];
    const isRoot = path === "metadata" || path === "status";
    if (fields.length > 0 && (isRoot || (held !== undefined && dice.chance(0.93)))) {
      return child(fields, held, `${path}.`);
    }
    if (Array.isArray(held) && held.length > 0 && type === "list") {
      const [index, item] = [dice.int(held.length), { ...slot, value: elem! }];
      if (dice.chance(0.7)) return change(item, held[index], `${path}[${index}]`);
      if (dice.chance(0.7))
        return { [`${path}[+]`]: dice.chance(0.5) ? held[index] : values.make(item, 0.1) };
    }
    if (held !== undefined && dice.chance(0.25)) return { [path]: undefined };
    if (!scope.isTyped && dice.chance(0.05)) return { [path]: dice.pick(WRONG_TYPES) };
    return { [path]: values.make(slot, dice.pick([0, 0.3, 0.9])) };
  };
  return child(rootFields(type, scope.isStatus), object, "");
}
