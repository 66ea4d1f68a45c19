/**
 * The type checker: assigns every node its type and every call its candidate overloads, with cel-go's error
 * messages. A node that is shared by two parents is checked once.
 */
import type { Environment } from "../environment.ts";
import type { Overload } from "../library/declaration.ts";
import type { Issues } from "../syntax/issues.ts";
import type {
  Call,
  Comprehension,
  ListLiteral,
  MapLiteral,
  Node,
  Select,
  StructLiteral,
} from "../syntax/node.ts";
import { mostGeneral, TypeBindings } from "../type/assign.ts";
import {
  BOOL,
  DYN,
  ERROR,
  INT,
  inOptional,
  isDynamic,
  listOf,
  mapOf,
  optionalOf,
  parameter,
  type Type,
} from "../type/type.ts";
import { typeOf } from "../value/type-of.ts";
import { Scope } from "./scope.ts";

/** Types a tree in place. The issues say what is wrong; without any, every type is resolved. */
export function check(tree: Node, environment: Environment, issues: Issues): void {
  new Checker(environment, issues).checkAll(tree);
}

class Checker {
  readonly #environment: Environment;
  readonly #issues: Issues;
  readonly #bindings = new TypeBindings();
  readonly #checked = new Set<Node>();
  #scope: Scope | undefined;

  constructor(environment: Environment, issues: Issues) {
    this.#environment = environment;
    this.#issues = issues;
  }

  checkAll(tree: Node): void {
    this.#check(tree);
    for (const node of this.#checked) node.type = this.#bindings.resolve(node.type, true);
  }

  #check(node: Node): Type {
    if (!this.#checked.has(node)) {
      this.#checked.add(node);
      node.type = this.#typeOf(node);
    }
    return node.type;
  }

  #typeOf(node: Node): Type {
    switch (node.kind) {
      case "literal":
        return typeOf(node.value);
      case "identifier":
        return this.#identifier(node.name, node.at);
      case "select":
        return this.#select(node);
      case "call":
        return this.#call(node);
      case "list":
        return this.#list(node);
      case "map":
        return this.#map(node);
      case "struct":
        return this.#struct(node);
      case "comprehension":
        return this.#comprehension(node);
    }
  }

  #problem(at: number, message: string): Type {
    this.#issues.add(at, message);
    return ERROR;
  }

  #undeclared(at: number, name: string): Type {
    return this.#problem(at, `undeclared reference to '${name}' (in container '')`);
  }

  #mismatch(at: number, expected: Type, found: Type): Type {
    return this.#problem(at, `expected type '${expected}' but found '${found}'`);
  }

  #identifier(name: string, at: number): Type {
    const local = name.startsWith(".") ? undefined : this.#scope?.find(name);
    return local ?? this.#environment.findIdentifier(name.replace(/^\./, "")) ?? this.#undeclared(at, name);
  }

  #select(node: Select): Type {
    const name = node.isTest ? undefined : qualifiedName(node);
    if (name !== undefined && !this.#scope?.find(name.slice(0, name.indexOf(".")))) {
      const type = this.#environment.findIdentifier(name.replace(/^\./, ""));
      if (type) {
        node.qualifiedName = name;
        return type;
      }
    }
    const type = this.#field(node.at, node.operand, node.field, false);
    return node.isTest ? BOOL : this.#bindings.resolve(type);
  }

  #field(at: number, operand: Node, field: string, isOptional: boolean): Type {
    const type = this.#bindings.resolve(this.#check(operand));
    const inside = inOptional(type);
    const found = this.#fieldOf(at, inside ?? type, field);
    return inside || isOptional ? optionalOf(found) : found;
  }

  #fieldOf(at: number, type: Type, field: string): Type {
    if (type.kind === "map") return type.parameters[1]!;
    if (type.kind === "struct") {
      return type.fieldType?.(field) ?? this.#problem(at, `undefined field '${field}'`);
    }
    if (type.kind === "parameter") this.#bindings.isAssignable(DYN, type);
    else if (!isDynamic(type)) this.#problem(at, `type '${type}' does not support field selection`);
    return DYN;
  }

  #call(node: Call): Type {
    if (node.name === "_?._") {
      const field = node.arguments[1]!;
      this.#check(field);
      node.overloads = this.#environment.findFunction(node.name) ?? [];
      const name = field.kind === "literal" ? String(field.value) : "";
      return this.#bindings.resolve(this.#field(node.at, node.arguments[0]!, name, true));
    }
    for (const argument of node.arguments) this.#check(argument);
    const { target } = node;
    const prefix = target && qualifiedName(target);
    const full = prefix === undefined ? undefined : this.#environment.findFunction(`${prefix}.${node.name}`);
    if (full) {
      node.name = `${prefix}.${node.name}`;
      node.target = undefined;
      return this.#resolve(node, full);
    }
    if (target) this.#check(target);
    const overloads = this.#environment.findFunction(node.name.replace(/^\./, ""));
    return overloads ? this.#resolve(node, overloads) : this.#undeclared(node.at, node.name);
  }

  #resolve(node: Call, candidates: readonly Overload[]): Type {
    const { target, arguments: args } = node;
    const given = target ? [target.type, ...args.map(({ type }) => type)] : args.map(({ type }) => type);
    if (node.name === "_&&_" || node.name === "_||_") return this.#logical(node, candidates);
    const found: Overload[] = [];
    let result: Type | undefined;
    for (const overload of candidates) {
      if (overload.isMember !== (target !== undefined)) continue;
      const [returned, ...parameters] = this.#instantiate(overload);
      if (!this.#bindings.areAssignable(given, parameters)) continue;
      found.push(overload);
      const type = this.#bindings.resolve(returned!);
      if (result === undefined) result = type;
      else if (result.kind !== "dyn" && !type.is(result)) result = DYN;
    }
    node.overloads = found;
    if (result) return result;
    const types = given.map((type) => this.#bindings.resolve(type, true));
    const receiver = target ? `${types.shift()}.` : "";
    const signature = `${receiver}(${types.join(", ")})`;
    const name = node.name.replace(/^\./, "");
    return this.#problem(node.at, `found no matching overload for '${name}' applied to '${signature}'`);
  }

  #logical(node: Call, candidates: readonly Overload[]): Type {
    let areFine = true;
    for (const argument of node.arguments) {
      if (this.#bindings.isAssignable(argument.type, BOOL)) continue;
      this.#mismatch(argument.at, BOOL, argument.type);
      areFine = false;
    }
    node.overloads = candidates;
    return areFine ? BOOL : ERROR;
  }

  /** An overload's result and parameters, with fresh type parameters for this call. */
  #instantiate({ result, parameters, isGeneric }: Overload): readonly Type[] {
    const types = [result, ...parameters];
    if (!isGeneric) return types;
    const own = new TypeBindings();
    const names = new Set(types.flatMap(openNames));
    for (const name of names) own.bind(parameter(name), this.#bindings.fresh(parameter));
    return types.map((type) => own.resolve(type));
  }

  #join(joined: Type | undefined, type: Type): Type {
    if (joined === undefined) return type;
    return this.#bindings.isAssignable(joined, type) ? mostGeneral(joined, type) : DYN;
  }

  /** The type of an entry; for an optional entry (`?`), of its content. */
  #entry(node: Node, isOptional: boolean): Type {
    const type = this.#check(node);
    if (!isOptional) return type;
    const inside = inOptional(type);
    if (!inside && !isDynamic(type)) this.#mismatch(node.at, optionalOf(type), type);
    return inside ?? type;
  }

  #list(node: ListLiteral): Type {
    let joined: Type | undefined;
    for (const { value, isOptional } of node.items)
      joined = this.#join(joined, this.#entry(value, isOptional));
    return listOf(joined ?? this.#bindings.fresh(parameter));
  }

  #map(node: MapLiteral): Type {
    let keys: Type | undefined;
    let values: Type | undefined;
    for (const { key, value, isOptional } of node.entries) {
      keys = this.#join(keys, this.#check(key));
      values = this.#join(values, this.#entry(value, isOptional));
    }
    return mapOf(keys ?? this.#bindings.fresh(parameter), values ?? this.#bindings.fresh(parameter));
  }

  #struct(node: StructLiteral): Type {
    const type = this.#environment.findStruct(node.name.replace(/^\./, ""));
    if (!type) return this.#undeclared(node.at, node.name);
    node.name = type.name;
    for (const { at, name, value, isOptional } of node.fields) {
      const given = this.#entry(value, isOptional);
      const wanted = type.fieldType?.(name) ?? this.#problem(at, `undefined field '${name}'`);
      if (this.#bindings.isAssignable(wanted, given)) continue;
      this.#problem(at, `expected type of field '${name}' is '${wanted}' but provided type is '${given}'`);
    }
    return type;
  }

  #comprehension(node: Comprehension): Type {
    this.#check(node.range);
    const start = this.#check(node.start);
    const range = this.#bindings.resolve(node.range.type);
    const around = this.#scope;
    const outer = new Scope(new Map([[node.accumulator, start]]), around);
    this.#scope = new Scope(this.#loopVariables(node, range), outer);
    this.#check(node.condition);
    this.#check(node.step);
    if (!this.#bindings.isAssignable(start, node.step.type)) {
      this.#mismatch(node.step.at, start, node.step.type);
    }
    this.#scope = outer;
    const result = this.#check(node.result);
    this.#scope = around;
    return this.#bindings.resolve(result);
  }

  #loopVariables(node: Comprehension, range: Type): Map<string, Type> {
    const { variable, secondVariable } = node;
    const name = (first: Type, second: Type) =>
      new Map(
        secondVariable
          ? [[variable, first] as const, [secondVariable, second] as const]
          : [[variable, first]],
      );
    if (range.kind === "list") {
      const item = range.parameters[0]!;
      return secondVariable ? name(INT, item) : name(item, item);
    }
    if (range.kind === "map") return name(range.parameters[0]!, range.parameters[1]!);
    if (isDynamic(range) && range.kind !== "any") {
      this.#bindings.isAssignable(DYN, range);
      return name(DYN, DYN);
    }
    const kinds = "(must be list, map, or dynamic)";
    this.#problem(node.range.at, `expression of type '${range}' cannot be range of a comprehension ${kinds}`);
    return name(ERROR, ERROR);
  }
}

/** `a.b.c` where a node is only that. */
function qualifiedName(node: Node): string | undefined {
  if (node.kind === "identifier") return node.name;
  if (node.kind !== "select" || node.isTest) return undefined;
  const prefix = qualifiedName(node.operand);
  return prefix === undefined ? undefined : `${prefix}.${node.field}`;
}

function openNames(type: Type): string[] {
  return type.kind === "parameter" ? [type.name] : type.parameters.flatMap(openNames);
}
