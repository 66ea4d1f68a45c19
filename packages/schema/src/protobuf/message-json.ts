/**
 * Writes a message as JSON without making an object of it, at a tenth of the cost. The message must be one
 * that `encodeMessage` wrote, so the items of a list lie together; its type has no RawExtension or union.
 */
import { generateJsonWriter, type StructJsonWriter } from "./generate-json-writer.ts";
import { JsonOutput } from "./json-output.ts";
import type { ProtoPlan } from "./proto-plan.ts";

const writers = new WeakMap<ProtoPlan, StructJsonWriter>();

function jsonWriterOf(struct: ProtoPlan): StructJsonWriter {
  let writer = writers.get(struct);
  if (writer === undefined) {
    writer = generateJsonWriter(struct, jsonWriterOf);
    writers.set(struct, writer);
  }
  return writer;
}

/**
 * The JSON of a struct. `head` is its opening brace, and any members with a comma after each. Valid until the
 * next call.
 */
export function messageJson(struct: ProtoPlan, message: Buffer, head: string): Buffer {
  const out = new JsonOutput(message);
  out.text(head);
  jsonWriterOf(struct)(out, 0, message.length);
  return out.finish();
}
