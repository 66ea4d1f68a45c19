/** Encodes samples as a gzipped `perftools.profiles.Profile`, the format that `go tool pprof` reads. */
import { promisify } from "node:util";
import { gzip } from "node:zlib";
import protobuf from "protobufjs/minimal.js";

/** A function in a stack. */
export interface Frame {
  readonly name: string;
  readonly file: string;
  /** Where the function begins, from 1; 0 if unknown. */
  readonly line: number;
}

/** What is measured, and in which unit. */
export type ValueType = readonly [type: string, unit: string];

/** A profile before it is encoded. */
export interface Profile {
  readonly types: readonly ValueType[];
  /** Each with the innermost frame first, and one value for each type. */
  readonly samples: readonly { readonly stack: readonly Frame[]; readonly values: readonly number[] }[];
  readonly startedAtMs: number;
  readonly durationMs: number;
}

const NS_PER_MS = 1e6;
const VARINT = 0;
const DELIMITED = 2;
/** The field numbers of `Profile`. */
const FIELD = { sampleType: 1, sample: 2, location: 4, function: 5, string: 6, time: 9, duration: 10 };

const tag = (field: number, wireType: number): number => (field << 3) | wireType;

/** The index of a key in a table that grows by it. */
function indexIn(table: Map<string, number>, key: string): number {
  if (!table.has(key)) table.set(key, table.size);
  return table.get(key)!;
}

/** Resolves with the bytes of a response. */
export function encodePprof({ types, samples, startedAtMs, durationMs }: Profile): Promise<Buffer> {
  const out = protobuf.Writer.create();
  const strings = new Map([["", 0]]);
  const functions = new Map<string, number>();
  const begin = (field: number) => out.uint32(tag(field, DELIMITED)).fork();
  const integer = (field: number, value: number) => out.uint32(tag(field, VARINT)).int64(Math.round(value));
  // A frame is one function and one location, both of the same id.
  const idOf = ({ name, file, line }: Frame): number => {
    const known = functions.size;
    const id = indexIn(functions, `${name} ${file}:${line}`) + 1;
    if (id <= known) return id;
    begin(FIELD.function);
    integer(1, id);
    integer(2, indexIn(strings, name));
    integer(4, indexIn(strings, file));
    integer(5, line).ldelim();
    begin(FIELD.location);
    integer(1, id);
    begin(4);
    integer(1, id);
    integer(2, line).ldelim().ldelim();
    return id;
  };
  for (const [type, unit] of types) {
    begin(FIELD.sampleType);
    integer(1, indexIn(strings, type));
    integer(2, indexIn(strings, unit)).ldelim();
  }
  for (const { stack, values } of samples) {
    const ids = stack.map(idOf);
    begin(FIELD.sample);
    for (const id of ids) integer(1, id);
    for (const value of values) integer(2, value);
    out.ldelim();
  }
  for (const text of strings.keys()) out.uint32(tag(FIELD.string, DELIMITED)).string(text);
  integer(FIELD.time, startedAtMs * NS_PER_MS);
  integer(FIELD.duration, durationMs * NS_PER_MS);
  return promisify(gzip)(out.finish());
}
