/** `quantity('1.5Gi')`: exact resource quantities. */
import { Quantity, QuantityError } from "@quorate/object";
import { Boxed, struct, type Type } from "../type/type.ts";
import { CelError } from "../value/cel-error.ts";
import { doubleOf, intOf } from "../value/number.ts";
import { declare } from "./declaration.ts";

/** Of `quantity("1Gi")`. */
export const QUANTITY_TYPE = struct("kubernetes.Quantity");
/** Digits that kube-apiserver holds as an int and a power of ten; other quantities are never integers. */
const DIGITS_MAX = 18;

class Amount extends Boxed {
  readonly quantity: Quantity;
  readonly isShort: boolean;

  constructor(quantity: Quantity, isShort: boolean) {
    super();
    this.quantity = quantity;
    this.isShort = isShort;
  }

  get type(): Type {
    return QUANTITY_TYPE;
  }

  equals(other: unknown): boolean {
    return other instanceof Amount && other.quantity.compare(this.quantity) === 0;
  }

  /** Compat: `1000m` and `1.0` are not integers, though they are 1. */
  whole(): number | bigint | undefined {
    const { unscaled, scale } = this.quantity;
    const int = this.isShort && scale <= 0 ? intOf(unscaled * 10n ** BigInt(-scale)) : undefined;
    return int instanceof CelError ? undefined : int;
  }

  plus(other: Amount, sign: 1 | -1): Amount {
    const { quantity } = other;
    return new Amount(
      this.quantity.add(sign > 0 ? quantity : quantity.negate()),
      this.isShort && other.isShort,
    );
  }
}

/** Whether kube-apiserver holds a quantity in its int64 form; binary units take some of the digits. */
function isShort(text: string): boolean {
  const [, whole = "", fraction, unit] = /^[+-]?0*(\d*)(?:\.(\d*))?([KMGTPE]i)?/.exec(text)!;
  if (!unit) return whole.length + (fraction?.length ?? 0) <= DIGITS_MAX;
  const power = ("KMGTPE".indexOf(unit[0]!) + 1) * 10;
  return !fraction && 15 - whole.length - Math.trunc((power * 3) / 10) - 1 >= 0;
}

function parse(text: string): Amount | CelError {
  try {
    return new Amount(Quantity.parse(text), isShort(text));
  } catch (error) {
    if (error instanceof QuantityError) return new CelError(error.message);
    throw error;
  }
}

const ofInt = (value: number | bigint) => new Amount(Quantity.ofInteger(value), true);

/** Compat: roundings included. kube-apiserver's arbitrary-precision form always counts in billionths. */
function toDouble({ isShort, quantity: { unscaled, scale } }: Amount): unknown {
  return isShort
    ? doubleOf(Number(unscaled) * 10 ** -scale)
    : doubleOf(Number(unscaled * 10n ** BigInt(9 - scale)) * 1e-9);
}

/** Functions of quantities. */
export const QUANTITIES = declare(
  {
    "string_to_quantity: quantity(string) -> Quantity": parse,
    "is_quantity_string: isQuantity(string) -> bool": (text: string) => !(parse(text) instanceof CelError),
    "quantity_sign: sign(Quantity) -> int": ({ quantity }: Amount) => quantity.sign,
    "quantity_is_greater_than: (Quantity).isGreaterThan(Quantity) -> bool": (a: Amount, b: Amount) =>
      a.quantity.compare(b.quantity) > 0,
    "quantity_is_less_than: (Quantity).isLessThan(Quantity) -> bool": (a: Amount, b: Amount) =>
      a.quantity.compare(b.quantity) < 0,
    "quantity_compare_to: (Quantity).compareTo(Quantity) -> int": (a: Amount, b: Amount) =>
      a.quantity.compare(b.quantity),
    "quantity_get_float: (Quantity).asApproximateFloat() -> double": toDouble,
    "quantity_get_int: (Quantity).asInteger() -> int": (amount: Amount) =>
      amount.whole() ?? new CelError("cannot convert value to integer"),
    "quantity_is_integer: (Quantity).isInteger() -> bool": (amount: Amount) => amount.whole() !== undefined,
    "quantity_add: (Quantity).add(Quantity) -> Quantity": (a: Amount, b: Amount) => a.plus(b, 1),
    "quantity_add_int: (Quantity).add(int) -> Quantity": (a: Amount, b: number) => a.plus(ofInt(b), 1),
    "quantity_sub: (Quantity).sub(Quantity) -> Quantity": (a: Amount, b: Amount) => a.plus(b, -1),
    "quantity_sub_int: (Quantity).sub(int) -> Quantity": (a: Amount, b: number) => a.plus(ofInt(b), -1),
  },
  { Quantity: QUANTITY_TYPE },
);
