/**
 * Static cost estimation: the minimum and maximum cost of an expression, from the size limits of schemas and
 * from the expression itself. It follows cel-go step by step, even where a tighter bound is possible, because
 * the result decides whether a CRD is accepted.
 */
import type { Environment } from "../environment.ts";
import type { Call, Comprehension, ListLiteral, MapLiteral, Node, Select } from "../syntax/node.ts";
import type { Shape } from "../type/shape.ts";
import { inOptional, type Type } from "../type/type.ts";
import { sizeOf } from "../value/size.ts";
import { estimateCall, type Operand } from "./call-estimates.ts";
import { type CostRange, covering, exactly, product, sum, UNKNOWN } from "./range.ts";
import { LIST_COST, MAP_COST, STRUCT_COST } from "./running.ts";

/** Where a value comes from: a variable, then fields, `@items`, `@keys` and `@values`. */
type Path = readonly string[];

/** How large the keys and values of a list or map are, where an expression made it. */
interface EntrySize {
  readonly isList: boolean;
  readonly key: CostRange;
  readonly value: CostRange;
}

interface Local {
  readonly path: Path | undefined;
  readonly size: CostRange | undefined;
  readonly entry: EntrySize | undefined;
}

const FREE = exactly(0);
const ONE = exactly(1);
const NOTHING_YET: CostRange = { min: UNKNOWN.max, max: 0 };

/** The cost of a checked tree for all values that the environment allows. */
export function estimateCost(tree: Node, environment: Environment): CostRange {
  return new Estimator(environment).cost(tree);
}

class Estimator {
  readonly #environment: Environment;
  readonly #costs = new Map<Node, CostRange>();
  readonly #paths = new Map<Node, Path | undefined>();
  readonly #sizes = new Map<Node, CostRange>();
  readonly #entries = new Map<Node, EntrySize>();
  readonly #locals: (readonly [name: string, local: Local])[] = [];

  constructor(environment: Environment) {
    this.#environment = environment;
  }

  cost(node: Node): CostRange {
    let cost = this.#costs.get(node);
    if (!cost) {
      cost = this.#estimate(node);
      this.#costs.set(node, cost);
    }
    return cost;
  }

  #estimate(node: Node): CostRange {
    switch (node.kind) {
      case "literal":
        return FREE;
      case "identifier":
        this.#paths.set(node, this.#pathOfName(node.name));
        return ONE;
      case "select":
        return this.#select(node);
      case "call":
        return this.#call(node);
      case "list":
        return this.#list(node);
      case "map":
        return this.#map(node);
      case "struct":
        return sum(...node.fields.map(({ value }) => this.cost(value)), exactly(STRUCT_COST));
      case "comprehension":
        return node.loop.kind === "bind" ? this.#bind(node) : this.#loop(node);
    }
  }

  #local(name: string): Local | undefined {
    return this.#locals.findLast(([known]) => known === name)?.[1];
  }

  #pathOfName(name: string): Path | undefined {
    const local = this.#local(name);
    return local ? local.path : [name];
  }

  #pathOf(node: Node): Path | undefined {
    return node.kind === "identifier" ? this.#pathOfName(node.name) : this.#paths.get(node);
  }

  #select(node: Select): CostRange {
    if (node.qualifiedName !== undefined) {
      this.#paths.set(node, [node.qualifiedName]);
      return ONE;
    }
    const cost = this.cost(node.operand);
    if (node.isTest) return cost;
    this.#paths.set(node, [...(this.#pathOf(node.operand) ?? []), node.field]);
    const isCounted = ["map", "struct", "parameter"].includes(node.operand.type.kind);
    return isCounted ? sum(cost, ONE) : cost;
  }

  #call(node: Call): CostRange {
    const { name, target, arguments: args, overloads } = node;
    if (name === "dyn") {
      const cost = this.cost(args[0]!);
      this.#copySizes(args[0]!, node);
      return sum(cost, ONE);
    }
    const costs = args.map((argument) => this.cost(argument));
    const operands = args.map((argument) => this.#operand(argument));
    const targetCost = target ? this.cost(target) : FREE;
    const receiver = target && this.#operand(target);
    let cost = NOTHING_YET;
    let size: CostRange | undefined;
    for (const { id } of overloads) {
      const estimate = this.#overload(node, id, receiver, operands, costs);
      cost = covering(cost, estimate.cost);
      if (estimate.size) size = size ? covering(size, estimate.size) : estimate.size;
      if (id === "index_list" || id === "index_map") {
        size = this.#entryOf(args[0]!)?.value;
        const step = id === "index_list" ? "@items" : "@values";
        this.#paths.set(node, [...(this.#pathOf(args[0]!) ?? []), step]);
      }
      size ??= this.#sizeOf(node);
    }
    if (size) this.#sizes.set(node, size);
    return sum(targetCost, cost);
  }

  /** One overload of a call, with the cost of its arguments. */
  #overload(
    node: Call,
    id: string,
    target: Operand | undefined,
    args: readonly Operand[],
    costs: readonly CostRange[],
  ): { readonly cost: CostRange; readonly size?: CostRange | undefined } {
    if (id === "logical_and" || id === "logical_or") {
      return { cost: { min: costs[0]!.min, max: sum(costs[0]!, costs[1]!).max } };
    }
    if (id === "conditional") {
      const [then, otherwise] = [this.#entryOf(args[1]!.node), this.#entryOf(args[2]!.node)];
      this.#setEntry(node, then && otherwise && coveringEntries(then, otherwise));
      return {
        cost: sum(costs[0]!, covering(costs[1]!, costs[2]!)),
        size: covering(args[1]!.size, args[2]!.size),
      };
    }
    if (id.startsWith("add_")) {
      const [a, b] = [this.#entryOf(args[0]!.node), this.#entryOf(args[1]!.node)];
      if (a && b) this.#setEntry(node, coveringEntries(a, b));
    }
    const { cost, size } = estimateCall(node.name, id, target, args);
    return { cost: sum(cost, ...costs), size };
  }

  #list(node: ListLiteral): CostRange {
    const costs = node.items.map(({ value }) => this.cost(value));
    const sizes = node.items.map(({ value }) => this.#sizeOf(value) ?? UNKNOWN);
    this.#setEntry(node, { isList: true, key: ONE, value: coveringAll(sizes) });
    return sum(...costs, exactly(LIST_COST));
  }

  #map(node: MapLiteral): CostRange {
    const costs = node.entries.flatMap(({ key, value }) => [this.cost(key), this.cost(value)]);
    const key = coveringAll(node.entries.map((entry) => this.#sizeOf(entry.key) ?? UNKNOWN));
    const value = coveringAll(node.entries.map((entry) => this.#sizeOf(entry.value) ?? UNKNOWN));
    this.#setEntry(node, { isList: false, key, value });
    return sum(...costs, exactly(MAP_COST));
  }

  #loop(node: Comprehension): CostRange {
    const { range, start, variable, secondVariable } = node;
    const before = [this.cost(range), this.cost(start)];
    this.#locals.push([node.accumulator, this.#asLocal(start)]);
    const depth = this.#locals.length;
    if (secondVariable === undefined) this.#locals.push([variable, this.#part(range, "single")]);
    else {
      this.#locals.push([variable, this.#part(range, "key")], [secondVariable, this.#part(range, "value")]);
    }
    const turn = sum(this.cost(node.condition), this.cost(node.step));
    this.#locals.length = depth;
    const result = this.cost(node.result);
    this.#locals.pop();
    const count = this.#sizeOf(range) ?? UNKNOWN;
    if (start.kind === "literal") this.#setSize(node, this.#sizeOf(start));
    else {
      this.#setSize(node, count);
      this.#setEntry(node, this.#entryOf(node.step));
    }
    return sum(...before, result, product(count, turn));
  }

  #bind(node: Comprehension): CostRange {
    const before = [this.cost(node.range), this.cost(node.start)];
    this.#locals.push([node.accumulator, this.#asLocal(node.start)]);
    const result = this.cost(node.result);
    this.#copySizes(node.result, node);
    this.#locals.pop();
    return sum(...before, result);
  }

  #asLocal(node: Node): Local {
    return { path: this.#pathOf(node), size: this.#sizeOf(node), entry: this.#entryOf(node) };
  }

  /** A loop's variable: keys of a map or items of a list, or either of both. */
  #part(range: Node, part: "key" | "single" | "value"): Local {
    const entry = this.#entryOf(range);
    const isList = entry ? entry.isList : range.type.kind === "list";
    const isKey = part === "key" || (part === "single" && !isList);
    const step = isKey ? (isList ? "@indices" : "@keys") : isList ? "@items" : "@values";
    const size = isKey ? entry?.key : entry?.value;
    return { path: [...(this.#pathOf(range) ?? []), step], size, entry: undefined };
  }

  #operand(node: Node): Operand {
    const path = this.#pathOf(node);
    const itemPath = path && path.length > 0 ? this.#sizeAt([...path, "@items"]) : undefined;
    return { node, type: node.type, size: this.#sizeOf(node) ?? UNKNOWN, itemSize: itemPath ?? UNKNOWN };
  }

  #setSize(node: Node, size: CostRange | undefined): void {
    if (size) this.#sizes.set(node, size);
  }

  #setEntry(node: Node, entry: EntrySize | undefined): void {
    if (entry) this.#entries.set(node, entry);
  }

  #copySizes(from: Node, to: Node): void {
    this.#setSize(to, this.#sizeOf(from));
    this.#setEntry(to, this.#entryOf(from));
  }

  #entryOf(node: Node): EntrySize | undefined {
    const known = this.#entries.get(node);
    return known ?? (node.kind === "identifier" ? this.#local(node.name)?.entry : undefined);
  }

  /** The size of a value, undefined if it is unknown. */
  #sizeOf(node: Node): CostRange | undefined {
    const known = this.#sizes.get(node) ?? sizeOfLiteral(node);
    if (known) return known;
    const path = this.#pathOf(node);
    const declared = path && this.#sizeAt(path);
    if (declared) {
      this.#sizes.set(node, declared);
      return declared;
    }
    if (hasNoLength(node.type)) return ONE;
    return node.kind === "identifier" ? this.#local(node.name)?.size : undefined;
  }

  /** What the schema of a variable says about the size at a path. */
  #sizeAt(path: Path): CostRange | undefined {
    if (this.#environment.maxSizeAt) {
      const max = this.#environment.maxSizeAt(path);
      return max === undefined ? undefined : { min: 0, max };
    }
    const [name, ...steps] = path;
    let shape: Shape | undefined = name === undefined ? undefined : this.#environment.findSizes(name);
    for (const step of steps) {
      if (step === "@items" || step === "@values") shape = shape?.element;
      else if (step === "@keys") shape = shape?.type.kind === "map" ? KEY : undefined;
      else shape = shape?.fields?.get(step)?.shape;
    }
    return shape && { min: 0, max: shape.maxElements };
  }
}

/** Compat: keys have no length of their own in cel-go's schemas. */
const KEY = { maxElements: 0 } as Shape;

function coveringAll(sizes: readonly CostRange[]): CostRange {
  return sizes.length === 0 ? FREE : sizes.reduce(covering, NOTHING_YET);
}

function coveringEntries(a: EntrySize, b: EntrySize): EntrySize {
  return { isList: a.isList, key: covering(a.key, b.key), value: covering(a.value, b.value) };
}

function sizeOfLiteral(node: Node): CostRange | undefined {
  if (node.kind === "literal") return exactly(sizeOf(node.value) ?? 1);
  if (node.kind === "list") return exactly(node.items.length);
  return node.kind === "map" ? exactly(node.entries.length) : undefined;
}

function hasNoLength(type: Type): boolean {
  const inside = inOptional(type);
  if (inside) return hasNoLength(inside);
  return ["bool", "double", "duration", "int", "timestamp", "uint"].includes(type.kind);
}
