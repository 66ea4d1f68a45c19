/** `npm run size`: start, backup, compaction and a new follower of a large store, and who waits meanwhile. */
import { mkdtemp, rm, statfs } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { freeBasePort } from "@quorate/base/free-ports";
import { onInterrupt } from "./on-interrupt.ts";
import { positive } from "./positive.ts";
import { type Phase, SizeRun, type StoreSize } from "./size/size-run.ts";
import { SizedMember } from "./size/sized-member.ts";

const HELP = `npm run size -- [options]

  --keys N          keys to store (default 20000000)
  --value-bytes N   bytes of each value (default 1000)
  --smoke           2000 keys

The data of two members lies in the temporary folder (TMPDIR) while it runs.
`;

/** What a record takes on disk beside its value, and the room that two members need for one copy. */
const RECORD_BYTES = 90;
const ROOM_FACTOR = 2.2;

async function checkRoom({ keys, valueBytes }: StoreSize): Promise<void> {
  const { bavail, bsize } = await statfs(tmpdir());
  const needed = ROOM_FACTOR * keys * (valueBytes + RECORD_BYTES);
  if (needed <= bavail * bsize) return;
  throw new Error(`${tmpdir()} has no room for ${Math.ceil(needed / 1e9)} GB: lower --keys, or set TMPDIR`);
}

function rowOf({ name, seconds, cpuSeconds, memoryBytes, requests, longestMs }: Phase): string {
  const cost = [seconds.toFixed(1), cpuSeconds.toFixed(1), Math.round(memoryBytes / 1e6)];
  return `| ${[name, ...cost, requests, requests > 0 ? Math.round(longestMs) : ""].join(" | ")} |\n`;
}

async function run(size: StoreSize): Promise<void> {
  await checkRoom(size);
  const port = await freeBasePort(4);
  const folder = await mkdtemp(join(tmpdir(), "quorate-size-"));
  const members = [new SizedMember("m1", folder, port), new SizedMember("m2", folder, port + 2)] as const;
  const clean = async (): Promise<void> => {
    await Promise.all(members.map((member) => member.stop()));
    await rm(folder, { recursive: true, force: true, maxRetries: 5 });
  };
  onInterrupt(clean);
  process.stdout.write(
    `${size.keys} keys with values of ${size.valueBytes} bytes\n\n` +
      "| phase | seconds | CPU seconds | MB a member | requests | longest, ms |\n|---|---|---|---|---|---|\n",
  );
  try {
    for await (const phase of new SizeRun(size, members).phases()) process.stdout.write(rowOf(phase));
  } finally {
    await clean();
  }
}

try {
  const { values } = parseArgs({
    options: {
      keys: { type: "string" },
      "value-bytes": { type: "string", default: "1000" },
      smoke: { type: "boolean", default: false },
      help: { type: "boolean", short: "h", default: false },
    },
  });
  const keys = positive(values.keys ?? (values.smoke ? "2000" : "20000000"), "keys");
  if (values.help) process.stdout.write(HELP);
  else await run({ keys, valueBytes: positive(values["value-bytes"], "value-bytes") });
} catch (error) {
  process.stderr.write(`size: ${(error as Error).message}\n`);
  process.exitCode = 1;
}
