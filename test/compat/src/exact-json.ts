/** JSON that keeps all of int64. It does not use the server's parser, whose results it has to judge. */

/** Any JSON object, valid or not. */
export type Fields = Record<string, unknown>;

const { rawJSON, isRawJSON } = JSON as unknown as {
  rawJSON(text: string): unknown;
  isRawJSON(value: unknown): boolean;
};

/** A number that is sent exactly as written, such as `1.0` or `1e3`. */
export function literal(text: string): unknown {
  return rawJSON(text);
}

/** Whether it is a JSON object. */
export function isFields(value: unknown): value is Fields {
  return typeof value === "object" && value !== null && !Array.isArray(value) && !isRawJSON(value);
}

/** Integers beyond 2^53 become bigints. */
export function parseExact(text: string): unknown {
  if (!/\d{16}/.test(text)) return JSON.parse(text);
  return JSON.parse(text, (_key, value, context?: { source?: string }) =>
    typeof value === "number" && !Number.isSafeInteger(value) && /^-?\d+$/.test(context?.source ?? "")
      ? BigInt(context!.source!)
      : value,
  );
}

/** Writes bigints as JSON numbers. */
export function stringifyExact(value: unknown): string {
  try {
    return JSON.stringify(value);
  } catch {
    return JSON.stringify(value, (_key, one) => (typeof one === "bigint" ? rawJSON(String(one)) : one));
  }
}
