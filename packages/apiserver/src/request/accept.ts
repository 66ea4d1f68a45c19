/**
 * The Accept header as clauses in order of preference. Clients send few different headers, so the parsed form
 * is cached.
 */

export interface AcceptClause {
  /** Lower case; `*` for any. */
  readonly type: string;
  readonly subtype: string;
  readonly params: ReadonlyMap<string, string>;
  readonly q: number;
}

/** Bound: cached Accept headers; beyond it the cache is cleared. */
const CACHED_MAX = 512;
/** Bound: clauses of one header, and parameters of one clause, that are read. */
const CLAUSES_MAX = 64;

const remembered = new Map<string, readonly AcceptClause[]>();

/** Clauses by descending q, in the order of the header where equal. An empty header accepts anything. */
export function parseAccept(header: string): readonly AcceptClause[] {
  const known = remembered.get(header);
  if (known !== undefined) return known;
  const clauses = header
    .split(",", CLAUSES_MAX)
    .map(parseClause)
    .filter((clause) => clause !== undefined)
    .sort((a, b) => b.q - a.q);
  if (remembered.size >= CACHED_MAX) remembered.clear();
  remembered.set(header, clauses);
  return clauses;
}

function parseClause(text: string): AcceptClause | undefined {
  const [media = "", ...pairs] = text.split(";", CLAUSES_MAX);
  let [type = "", subtype = ""] = media.trim().toLowerCase().split("/");
  if (type === "") return undefined;
  if (type === "*" && subtype === "") subtype = "*";
  const params = new Map<string, string>();
  let q = 1;
  for (const pair of pairs) {
    const equals = pair.indexOf("=");
    if (equals < 0) continue;
    const name = pair.slice(0, equals).trim().toLowerCase();
    const value = pair.slice(equals + 1).trim();
    if (name !== "q") params.set(name, value);
    else if (Number.isFinite(Number(value))) q = Number(value);
  }
  return { type, subtype, params, q };
}
