/** Converts messages between two types whose fields differ only in their names and numbers. */
import type { TypeTable } from "../kind.ts";
import { BackwardWriter } from "./backward-writer.ts";
import { ForwardReader } from "./forward-reader.ts";

/** `names` are the names in `to` of the fields of `from` that have another one there. */
export function fieldRenumbering(
  from: TypeTable,
  to: TypeTable,
  names: Readonly<Record<string, string>>,
): (message: Buffer) => Buffer {
  const numbers: number[] = [];
  for (const { name, protoNumber } of from.fields)
    numbers[protoNumber] = to.byName.get(names[name] ?? name)!.protoNumber;
  return (message) => {
    const reader = new ForwardReader(message);
    const fields: { tag: number; start: number; end: number }[] = [];
    while (reader.at < reader.size) {
      const tag = reader.unsigned(reader.size);
      const start = reader.at;
      reader.skip(tag & 7, reader.size);
      const number = numbers[tag >>> 3];
      // A field of a later release is dropped, as by decoding.
      if (number !== undefined) fields.push({ tag: number * 8 + (tag & 7), start, end: reader.at });
    }
    // Compat: kube-apiserver writes fields in ascending order. The sort keeps the order of a list's items.
    fields.sort((a, b) => a.tag - b.tag);
    const writer = new BackwardWriter();
    for (const { tag, start, end } of fields.reverse()) {
      writer.slice(message, start, end);
      writer.unsigned(tag);
    }
    return writer.finish();
  };
}
