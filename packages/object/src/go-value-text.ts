/** Decoded JSON as Go's `%+v` prints it, as kube-apiserver shows a patch that it rejects. */

/** `{"a":["x",null]}` becomes `map[a:[x <nil>]]`; keys are sorted. */
export function goValueText(value: unknown): string {
  if (value === null || value === undefined) return "<nil>";
  if (Array.isArray(value)) return `[${value.map(goValueText).join(" ")}]`;
  if (typeof value !== "object") return typeof value === "number" ? numberText(value) : String(value);
  const fields = Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1));
  return `map[${fields.map(([key, inner]) => `${key}:${goValueText(inner)}`).join(" ")}]`;
}

function numberText(value: number): string {
  return Number.isSafeInteger(value) ? String(value) : goFloatText(value);
}

/** `%v` of a float64: `1e+06`, `0.0001`, `1e-05`. */
export function goFloatText(value: number): string {
  const size = Math.abs(value);
  if (size === 0 || (size >= 1e-4 && size < 1e6)) return String(value);
  return value.toExponential().replace(/e([+-])(\d)$/, "e$10$2");
}
