/** Formats doubles as cel-go does, correctly rounded (half to even). */

/** `value = mantissa * 2^exponent`, exactly. */
function decompose(value: number): { mantissa: bigint; exponent: number } {
  const view = new DataView(new ArrayBuffer(8));
  view.setFloat64(0, value);
  const bits = view.getBigUint64(0);
  const power = Number((bits >> 52n) & 0x7ffn);
  const fraction = bits & 0xfffffffffffffn;
  if (power === 0) return { mantissa: fraction, exponent: -1074 };
  return { mantissa: fraction | (1n << 52n), exponent: power - 1075 };
}

/** A finite number with so many digits after the point. */
export function fixedText(value: number, digits: number): string {
  const { mantissa, exponent } = decompose(Math.abs(value));
  const scaled = mantissa * 10n ** BigInt(digits);
  const divisor = exponent < 0 ? 1n << BigInt(-exponent) : 1n;
  let rounded = exponent < 0 ? scaled / divisor : scaled << BigInt(exponent);
  const twiceTheRest = (exponent < 0 ? scaled % divisor : 0n) * 2n;
  if (twiceTheRest > divisor || (twiceTheRest === divisor && rounded % 2n === 1n)) rounded++;
  const text = String(rounded).padStart(digits + 1, "0");
  const whole = text.slice(0, text.length - digits);
  const isNegative = value < 0 || Object.is(value, -0);
  return `${isNegative ? "-" : ""}${whole}${digits === 0 ? "" : `.${text.slice(-digits)}`}`;
}

/** The shortest digits that name the number, with an exponent from 10^6 on and below 10^-4: Go's `%g`. */
export function shortestText(value: number): string {
  if (Number.isNaN(value)) return "NaN";
  if (!Number.isFinite(value)) return value > 0 ? "+Inf" : "-Inf";
  if (Object.is(value, -0)) return "-0";
  const [digits, power] = value.toExponential().split("e") as [string, string];
  const exponent = Number(power);
  // Between 10^-7 and 10^21 JavaScript writes no exponent by itself.
  if (value === 0 || (exponent >= -4 && exponent < 6)) return String(value);
  return `${digits}e${exponent < 0 ? "-" : "+"}${String(Math.abs(exponent)).padStart(2, "0")}`;
}
