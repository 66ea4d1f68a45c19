/** Checks a literal format against the types of a literal list of arguments. */
import { CLAUSE_ERRORS, FormatError, interpolate } from "../library/printf.ts";
import type { Issues } from "../syntax/issues.ts";
import type { Call, Node } from "../syntax/node.ts";
import type { Kind, Type } from "../type/type.ts";

const ACCEPTED: Readonly<Record<keyof typeof CLAUSE_ERRORS, readonly Kind[]>> = {
  b: ["int", "uint", "bool"],
  d: ["int", "uint"],
  e: ["double", "string"],
  f: ["double", "string"],
  o: ["int", "uint"],
  s: "list map int uint double bool string timestamp bytes duration type null".split(" ") as Kind[],
  X: ["int", "uint", "string", "bytes"],
  x: ["int", "uint", "string", "bytes"],
};

/** Adds an issue where a format and its arguments can never match. */
export function checkFormat({ target, arguments: args, at }: Call, issues: Issues): void {
  const [list] = args;
  if (target?.kind !== "literal" || typeof target.value !== "string" || list?.kind !== "list") return;
  const values = list.items.map(({ value }) => value);
  let used = 0;
  try {
    interpolate(target.value, values.length, (index, { verb }) => {
      used++;
      const odd = findOdd(values[index]!, ACCEPTED[verb], verb === "s");
      if (!odd) return "";
      throw new OddArgument(
        odd,
        `error during formatting: ${CLAUSE_ERRORS[verb]}, was given ${odd.type.name}`,
      );
    });
  } catch (error) {
    if (!(error instanceof FormatError)) throw error;
    issues.add(error instanceof OddArgument ? error.node.at : at, error.message);
    return;
  }
  if (values.length > used) {
    const counts = `(expected ${used}, got ${values.length})`;
    issues.add(at, `too many arguments supplied to string.format ${counts}`);
  }
}

class OddArgument extends FormatError {
  readonly node: Node;

  constructor(node: Node, message: string) {
    super(message);
    this.node = node;
  }
}

/** The part of an argument that a clause can't format. */
function findOdd(node: Node, accepted: readonly Kind[], isDeep: boolean): Node | undefined {
  const isFine = ({ kind }: Type) => kind === "dyn" || accepted.includes(kind);
  if (!isFine(node.type)) return node;
  if (!isDeep) return undefined;
  const parts =
    node.kind === "list"
      ? node.items.map(({ value }) => value)
      : node.kind === "map"
        ? node.entries.flatMap(({ key, value }) => [key, value])
        : [];
  for (const part of parts) {
    const odd = findOdd(part, accepted, true);
    if (odd) return odd;
  }
  return undefined;
}
