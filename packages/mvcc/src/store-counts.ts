/** What a store has done since it was opened, for the metrics. */
import type { Change } from "./kv.ts";

/** Plain numbers, as they are counted on the path of every write. */
export class StoreCounts {
  puts = 0;
  /** Of keys and values. */
  putBytes = 0;
  deletes = 0;
  compactedRecords = 0;

  add({ type, kv }: Change): void {
    if (type === "delete") this.deletes++;
    else {
      this.puts++;
      this.putBytes += kv.key.length + kv.value.length;
    }
  }
}
