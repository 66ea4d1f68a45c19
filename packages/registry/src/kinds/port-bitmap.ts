/**
 * kube-apiserver's node port allocations: a RangeAllocation whose data is a big-endian integer with one bit
 * for each port of its range. kube-apiserver creates it from the stored Services when it first starts.
 */
import type { Kv } from "@quorate/mvcc";
import { objectJson, parseJson } from "@quorate/object";
import { decodeProtobuf, isProtobuf, type SchemaRegistry } from "@quorate/schema";
import type { RangeAllocation } from "@quorate/schema/api/core/v1";
import type { CompanionWrite } from "../guarded-txn.ts";
import { statusOfKvError } from "../kv-status.ts";
import { PortRange } from "./port-range.ts";

const GVK = { group: "", version: "v1", kind: "RangeAllocation" };

/** One revision of the bitmap. */
export interface PortBitmap {
  readonly key: string;
  readonly revision: number;
  readonly range: PortRange;
  readonly ports: ReadonlySet<number>;
}

/** Undefined if no kube-apiserver has used this store, or if its bitmap can't be decoded. */
export async function readPortBitmap(
  kv: Kv,
  schema: SchemaRegistry,
  key: string,
): Promise<PortBitmap | undefined> {
  const { kvs } = await kv.range({ key: Buffer.from(key) }).catch((error: unknown) => {
    throw statusOfKvError(error);
  });
  const stored = kvs[0];
  const allocation = stored && decode(schema, stored.value);
  const bounds = /^(\d+)-(\d+)$/.exec(allocation?.range ?? "");
  if (!stored || !bounds) return undefined;
  const range = new PortRange(Number(bounds[1]), Number(bounds[2]));
  const ports = new Set<number>();
  const bytes = Buffer.from(allocation?.data ?? "", "base64").reverse();
  bytes.forEach((byte, index) => {
    for (let bit = 0; byte >> bit; bit++) if ((byte >> bit) & 1) ports.add(range.first + index * 8 + bit);
  });
  return { key, revision: stored.modRevision, range, ports };
}

/** The write that replaces this revision of the bitmap. kube-apiserver reads JSON as well as protobuf. */
export function bitmapWrite(
  { key, revision, range, ports }: PortBitmap,
  added: readonly number[],
  removed: ReadonlySet<number>,
): CompanionWrite {
  const bytes = Buffer.alloc(Math.ceil((range.last - range.first + 1) / 8));
  for (const port of [...[...ports].filter((one) => !removed.has(one)), ...added]) {
    const offset = port - range.first;
    if (range.contains(port)) bytes[offset >> 3]! |= 1 << (offset & 7);
  }
  const data = bytes.reverse().toString("base64");
  const allocation = { kind: GVK.kind, apiVersion: "v1", metadata: {}, range: String(range), data };
  return { key, revision, value: Buffer.from(objectJson(allocation)) };
}

function decode(schema: SchemaRegistry, value: Uint8Array): RangeAllocation | undefined {
  try {
    const object = isProtobuf(value)
      ? decodeProtobuf(schema, value, GVK)
      : parseJson(Buffer.from(value).toString("utf8"));
    return object as unknown as RangeAllocation;
  } catch {
    // No kube-apiserver with our configuration allocates from such a value, and the Services still count.
    return undefined;
  }
}
