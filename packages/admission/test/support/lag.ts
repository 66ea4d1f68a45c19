/** A server whose caches lag behind the store. */
import type { LocalKv } from "@quorate/mvcc";

/** The caches get their changes only when they ask the store whether there are any. */
export function lag(kv: LocalKv): void {
  const [watch, barrier] = [kv.watch.bind(kv), kv.barrier.bind(kv)];
  const held: (() => void)[] = [];
  kv.watch = (request, sink) =>
    watch(request, { ...sink, batch: (batch) => held.push(() => sink.batch(batch)) });
  kv.barrier = async () => {
    const revision = await barrier();
    for (const deliver of held.splice(0)) deliver();
    return revision;
  };
}
