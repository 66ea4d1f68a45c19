/**
 * A recursive descent parser of CEL that expands macros as it goes. The first syntax error ends it; other
 * errors (a reserved name, a bad number) are all collected.
 */
import { CelError } from "../value/cel-error.ts";
import { doubleOf, intOf, uintOf } from "../value/number.ts";
import type { Issues } from "./issues.ts";
import { findBindMacro, findMacro, MacroError } from "./macros.ts";
import { call, identifier, type ListLiteral, literal, type MapLiteral, type Node } from "./node.ts";
import { type Token, tokenize } from "./tokens.ts";
import { unescapeBytes, unescapeString } from "./unescape.ts";
import { missingBracket, unexpectedToken } from "./unfit-token.ts";

/** Bound: cel-go's limits on source length, nesting depth and the length of an operator chain. */
const CODE_POINTS_MAX = 100_000;
const DEPTH_MAX = 250;

const RESERVED = new Set(
  (
    "as break const continue else false for function if import in let loop package namespace null return " +
    "true var void while"
  ).split(" "),
);

const RELATIONS = new Set(["<", "<=", ">=", ">", "==", "!=", "in"]);
const PRODUCTS = new Set(["*", "/", "%"]);
const SUMS = new Set(["+", "-"]);

const START_SYMBOLS = new Set(["[", "{", "(", ".", "-", "!", "true", "false", "null"]);
const SYMBOL_ORDER = ["[", "]", "{", "}", "(", ")", ".", ",", "-", "!", "?", "true", "false", "null"];

/** cel-go's list of expected tokens where an expression or one of these symbols may follow. */
function startsOr(...others: readonly string[]): string {
  const symbols = SYMBOL_ORDER.filter((symbol) => START_SYMBOLS.has(symbol) || others.includes(symbol));
  const quoted = symbols.map((symbol) => `'${symbol}'`).join(", ");
  return `{${quoted}, NUM_FLOAT, NUM_INT, NUM_UINT, STRING, BYTES, IDENTIFIER}`;
}

const EXPRESSION_STARTS = startsOr();
const FIELD_STARTS = "{'}', ',', '?', IDENTIFIER, ESC_IDENTIFIER}";

/** Ends the parsing; the issue has been added. */
class SyntaxFailure extends Error {}

/** Parses an expression; undefined on errors, which are added to the issues. */
export function parse(source: string, issues: Issues, hasBindings = false): Node | undefined {
  const size = source.length > CODE_POINTS_MAX ? Array.from(source).length : source.length;
  if (size > CODE_POINTS_MAX) {
    issues.add(
      undefined,
      `expression code point size exceeds limit: size: ${size}, limit ${CODE_POINTS_MAX}`,
    );
    return undefined;
  }
  try {
    const node = new Parser(source, tokenize(source, issues), issues, hasBindings).parseAll();
    return issues.isEmpty ? node : undefined;
  } catch (error) {
    if (error instanceof SyntaxFailure) return undefined;
    throw error;
  }
}

class Parser {
  readonly #source: string;
  readonly #tokens: readonly Token[];
  readonly #issues: Issues;
  readonly #hasBindings: boolean;
  #next = 0;
  #nesting = 0;
  #chain = 0;

  constructor(source: string, tokens: readonly Token[], issues: Issues, hasBindings: boolean) {
    this.#hasBindings = hasBindings;
    this.#source = source;
    this.#tokens = tokens;
    this.#issues = issues;
  }

  parseAll(): Node {
    const node = this.#expression();
    if (this.#token.kind !== "end") this.#unexpected("<EOF>");
    return node;
  }

  get #token(): Token {
    return this.#tokens[this.#next]!;
  }

  #is(symbol: string): boolean {
    return this.#token.kind === "symbol" && this.#token.text === symbol;
  }

  /** Consumes the next token if it is this symbol. */
  #take(symbol: string): Token | undefined {
    return this.#is(symbol) ? this.#tokens[this.#next++] : undefined;
  }

  #expect(symbol: string): Token {
    const token = this.#take(symbol);
    if (token) return token;
    return this.#abort(missingBracket(this.#tokens, this.#next, symbol), this.#token.at);
  }

  /** The colon before an expression. */
  #expectColon(): Token {
    const { text, at } = this.#token;
    const isLeftOut = startsExpression(this.#token) && this.#tokens[this.#next + 1]?.text !== ":";
    if (isLeftOut) this.#abort(`Syntax error: missing ':' at '${text}'`, at);
    return this.#take(":") ?? this.#unexpected("':'");
  }

  #unexpected(expected: string): never {
    return this.#abort(unexpectedToken(this.#tokens, this.#next, expected), this.#token.at);
  }

  #abort(message: string, at?: number): never {
    this.#issues.add(at, message);
    throw new SyntaxFailure();
  }

  /** Counts one more operator around what follows. */
  #link(): void {
    if (++this.#chain > DEPTH_MAX) this.#abort("max recursion depth exceeded");
  }

  #expectStart(expected: string): void {
    if (!startsExpression(this.#token)) this.#unexpected(expected);
  }

  #expression(): Node {
    if (++this.#nesting > DEPTH_MAX) this.#abort(`expression recursion limit exceeded: ${DEPTH_MAX}`);
    const condition = this.#logical("||", "_||_");
    const mark = this.#take("?");
    let node = condition;
    if (mark) {
      const then = this.#logical("||", "_||_");
      if (!this.#take(":")) this.#unexpected("':'");
      node = call(mark.at, "_?_:_", [condition, then, this.#expression()]);
    }
    this.#nesting--;
    return node;
  }

  /** A chain of `||` or `&&`, as a balanced tree: its terms may run in their order only. */
  #logical(symbol: "||" | "&&", name: string): Node {
    const term = () => (symbol === "||" ? this.#logical("&&", "_&&_") : this.#binary(RELATIONS));
    const terms = [term()];
    const places: number[] = [];
    for (let operator = this.#take(symbol); operator; operator = this.#take(symbol)) {
      places.push(operator.at);
      terms.push(term());
    }
    const balance = (low: number, high: number): Node => {
      if (low > high) return terms[low]!;
      const middle = Math.floor((low + high + 1) / 2);
      return call(places[middle]!, name, [balance(low, middle - 1), balance(middle + 1, high)]);
    };
    return balance(0, places.length - 1);
  }

  /** Left-associative operators of one precedence level; their operands are of the next level. */
  #binary(rank: ReadonlySet<string>): Node {
    const operand = () => {
      if (rank === RELATIONS) return this.#binary(SUMS);
      return rank === SUMS ? this.#binary(PRODUCTS) : this.#unary();
    };
    let node = operand();
    const chain = this.#chain;
    while (this.#token.kind === "symbol" && rank.has(this.#token.text)) {
      this.#link();
      const { text, at } = this.#tokens[this.#next++]!;
      node = call(at, text === "in" ? "@in" : `_${text}_`, [node, operand()]);
    }
    this.#chain = chain;
    return node;
  }

  #unary(): Node {
    const { text, at } = this.#token;
    if (!this.#is("!") && !this.#is("-")) return this.#member();
    const after = this.#tokens[this.#next + 1]!;
    if (text === "-" && (after.kind === "int" || after.kind === "float")) return this.#member();
    let count = 0;
    while (this.#take(text)) count++;
    const node = this.#member();
    return count % 2 === 0 ? node : call(at, text === "!" ? "!_" : "-_", [node]);
  }

  #member(): Node {
    let node = this.#primary();
    const chain = this.#chain;
    for (;;) {
      const dot = this.#take(".");
      if (dot) node = this.#selection(node, dot.at);
      else {
        const bracket = this.#take("[");
        if (!bracket) break;
        const name = this.#take("?") ? "_[?_]" : "_[_]";
        if (name === "_[_]") this.#expectStart(startsOr("?"));
        const index = this.#expression();
        this.#expect("]");
        node = call(bracket.at, name, [node, index]);
      }
      this.#link();
    }
    this.#chain = chain;
    return node;
  }

  #selection(operand: Node, at: number): Node {
    const isOptional = this.#take("?") !== undefined;
    const token = this.#token;
    if (!isOptional && !isName(token)) {
      const end = token.kind === "end" ? this.#source.length : token.at + token.text.length;
      this.#abort(`Syntax error: no viable alternative at input '${this.#source.slice(at, end)}'`, token.at);
    }
    const field = this.#fieldName();
    if (isOptional) return call(at, "_?._", [operand, literal(token.at, field)]);
    const open = token.kind === "identifier" ? this.#take("(") : undefined;
    if (!open) return { kind: "select", at, type: operand.type, operand, field, isTest: false };
    return this.#callOrMacro(open.at, field, this.#arguments(), operand);
  }

  #fieldName(): string {
    const { kind, text } = this.#token;
    if (!isName(this.#token)) this.#unexpected("{IDENTIFIER, ESC_IDENTIFIER}");
    this.#next++;
    return kind === "identifier" ? text : text.slice(1, -1);
  }

  #arguments(): Node[] {
    const found: Node[] = [];
    if (this.#take(")")) return found;
    this.#expectStart(startsOr(")"));
    do found.push(this.#expression());
    while (this.#take(","));
    this.#expect(")");
    return found;
  }

  #callOrMacro(at: number, name: string, args: readonly Node[], target?: Node): Node {
    const macro =
      findMacro(name, args.length, target !== undefined) ??
      (this.#hasBindings ? findBindMacro(name, args.length, target) : undefined);
    if (!macro) return call(at, name, args, target);
    try {
      return macro(at, args, target as Node);
    } catch (error) {
      if (!(error instanceof MacroError)) throw error;
      return this.#problem(error.at, error.message);
    }
  }

  /** Reports an error and returns a placeholder node. */
  #problem(at: number, message: string): Node {
    this.#issues.add(at, message);
    return literal(at, null);
  }

  #primary(): Node {
    const { kind, text, at } = this.#token;
    if (kind === "identifier" || this.#is(".")) return this.#identifierOrCall();
    if (this.#take("(")) {
      const node = this.#expression();
      this.#expect(")");
      return node;
    }
    if (this.#take("[")) return this.#list(at);
    if (this.#take("{")) return this.#map(at);
    const isSigned = this.#is("-");
    if (isSigned) this.#next++;
    else if (!startsExpression(this.#token)) this.#unexpected(EXPRESSION_STARTS);
    const token = this.#tokens[this.#next++]!;
    if (token.kind === "symbol") return literal(at, text === "null" ? null : text === "true");
    return this.#literal(at, token, isSigned ? "-" : "");
  }

  #literal(at: number, { kind, text }: Token, sign: string): Node {
    if (kind === "float") {
      const value = Number(sign + text);
      return Number.isFinite(value)
        ? literal(at, doubleOf(value))
        : this.#problem(at, "invalid double literal");
    }
    if (kind === "int" || kind === "uint") {
      const digits = BigInt(kind === "int" ? text : text.slice(0, -1));
      const value = kind === "uint" ? uintOf(digits) : intOf(sign ? -digits : digits);
      return value instanceof CelError ? this.#problem(at, `invalid ${kind} literal`) : literal(at, value);
    }
    const value = kind === "bytes" ? unescapeBytes(text.slice(1)) : unescapeString(text);
    return typeof value === "object" && "problem" in value
      ? this.#problem(at, value.problem)
      : literal(at, value);
  }

  #identifierOrCall(): Node {
    const start = this.#token.at;
    const dot = this.#take(".") ? "." : "";
    const { kind, text, at } = this.#token;
    if (kind === "end") this.#abort("Syntax error: no viable alternative at input '.'", at);
    if (kind !== "identifier") this.#unexpected("IDENTIFIER");
    const struct = this.#structName();
    if (struct) return this.#struct(dot + struct);
    this.#next++;
    const open = this.#take("(");
    const args = open ? this.#arguments() : [];
    if (RESERVED.has(text)) return this.#problem(start, `reserved identifier: ${text}`);
    return open ? this.#callOrMacro(open.at, dot + text, args) : identifier(at, dot + text);
  }

  /** `a.b.C` where a brace follows; moves to the brace. */
  #structName(): string | undefined {
    let end = this.#next + 1;
    const isDot = (at: number) =>
      this.#tokens[at]?.text === "." && this.#tokens[at + 1]?.kind === "identifier";
    while (isDot(end)) end += 2;
    const brace = this.#tokens[end];
    if (brace?.kind !== "symbol" || brace.text !== "{") return undefined;
    const name = this.#tokens.slice(this.#next, end).map(({ text }) => text);
    this.#next = end;
    return name.join("");
  }

  #struct(name: string): Node {
    const at = this.#expect("{").at;
    const fields = this.#listed("}", isName, FIELD_STARTS, () => {
      const isOptional = this.#take("?") !== undefined;
      const field = this.#fieldName();
      const colon = this.#expectColon();
      return { at: colon.at, name: field, value: this.#expression(), isOptional };
    });
    return { kind: "struct", at, type: identifier(at, name).type, name, fields };
  }

  #list(at: number): ListLiteral {
    const items = this.#listed("]", startsExpression, startsOr("]", ",", "?"), () => {
      const isOptional = this.#take("?") !== undefined;
      return { value: this.#expression(), isOptional };
    });
    return { kind: "list", at, type: identifier(at, "").type, items };
  }

  #map(at: number): MapLiteral {
    const entries = this.#listed("}", startsExpression, startsOr("}", ",", "?"), () => {
      const isOptional = this.#take("?") !== undefined;
      const key = this.#expression();
      const colon = this.#expectColon();
      return { at: colon.at, key, value: this.#expression(), isOptional };
    });
    return { kind: "map", at, type: identifier(at, "").type, entries };
  }

  /** Items between commas up to a bracket; a trailing comma is allowed, even alone. */
  #listed<Item>(
    closing: string,
    startsItem: (token: Token) => boolean,
    expected: string,
    item: () => Item,
  ): Item[] {
    const found: Item[] = [];
    const fits = (token: Token) => startsItem(token) || token.text === "?";
    if (fits(this.#token)) {
      do found.push(item());
      while (this.#is(",") && fits(this.#tokens[this.#next + 1]!) && this.#take(","));
      if (!this.#is(",") && !this.#is(closing)) this.#unexpected(`{'${closing}', ','}`);
    } else if (!this.#is(",") && !this.#is(closing)) this.#unexpected(expected);
    this.#take(",");
    this.#expect(closing);
    return found;
  }
}

function isName({ kind }: Token): boolean {
  return kind === "identifier" || kind === "escaped identifier";
}

function startsExpression({ kind, text }: Token): boolean {
  return kind === "symbol" ? START_SYMBOLS.has(text) : kind !== "end" && kind !== "escaped identifier";
}
