/**
 * The query part of a URL, read the way kube-apiserver's option decoder reads it: the first value of a name
 * counts, a bool is true unless it says `false` or `0`, an integer that does not parse is a 400 with Go's
 * message.
 */
import { badRequest } from "@quorate/object";

const INT64_MAX = 2n ** 63n - 1n;
const INT64_MIN = -(2n ** 63n);
/** Bound: what Go's net/url reads. */
const PARAMETERS_MAX = 10_000;

/** Parsed once a request; an empty query costs nothing. */
export class RequestQuery {
  static readonly empty: RequestQuery = new RequestQuery("");

  readonly text: string;
  readonly #values: URLSearchParams | undefined;

  /** `text` is what follows the question mark. */
  constructor(text: string) {
    this.text = text;
    this.#values = text === "" ? undefined : new URLSearchParams(`?${text}`);
  }

  /**
   * The query for another API server, with its question mark, or "". Safety: Go's parser drops a parameter
   * with a semicolon or a broken escape, and all of them where there are too many; a selector that was
   * authorized here must not get lost there. Throws a 400 for too many parameters.
   */
  forwarded(): string {
    if (this.text === "") return "";
    if (this.text.split("&", PARAMETERS_MAX + 1).length > PARAMETERS_MAX) {
      throw badRequest(`the query has more than ${PARAMETERS_MAX} parameters`);
    }
    return `?${this.text.replace(/[;#]|%(?![0-9a-f]{2})/gi, encodeURIComponent)}`;
  }

  has(name: string): boolean {
    return this.#values?.has(name) ?? false;
  }

  /** The first value; "" where absent. */
  text1(name: string): string {
    return this.#values?.get(name) ?? "";
  }

  all(name: string): string[] {
    return this.#values?.getAll(name) ?? [];
  }

  isTrue(name: string): boolean {
    const value = this.#values?.get(name);
    if (value === null || value === undefined) return false;
    const text = value.toLowerCase();
    return text !== "false" && text !== "0";
  }

  /**
   * undefined where absent or empty; throws a 400 where it is not an int64. Values beyond 2^53 are clamped.
   */
  integer(name: string): number | undefined {
    const value = this.#values?.get(name);
    if (value === null || value === undefined) return undefined;
    if (/^[0-9]{1,15}$/.test(value)) return Number(value);
    // Compat: kube-apiserver rejects an empty value too, as Go's strconv does.
    if (!/^[+-]?[0-9]+$/.test(value)) throw badRequest(integerError(value, "invalid syntax"));
    // Converting a million digits takes a long time, and no int64 has twenty.
    const parsed = BigInt(value.replace(/^(?:\+|(-))?0*(?=\d)/, "$1").slice(0, 21));
    if (parsed > INT64_MAX || parsed < INT64_MIN) throw badRequest(integerError(value, "value out of range"));
    if (parsed > BigInt(Number.MAX_SAFE_INTEGER)) return Number.MAX_SAFE_INTEGER;
    if (parsed < BigInt(Number.MIN_SAFE_INTEGER)) return Number.MIN_SAFE_INTEGER;
    return Number(parsed);
  }
}

function integerError(value: string, why: string): string {
  return `strconv.ParseInt: parsing ${JSON.stringify(value)}: ${why}`;
}
