/** The child process of the damage sweep: runs cases [first, end) and reports each before and after. */
import { cpSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { inspectBackup, writeBackupFile } from "../../packages/backup/src/backup-file.ts";
import { etcdSnapshot } from "../../packages/backup/src/etcd-snapshot.ts";
import { hasCode, messageOf, seededRandom } from "../../packages/base/src/index.ts";
import { openReplica } from "../../packages/store-server/src/replica/open-replica.ts";
import type { OpenReplica } from "../../packages/store-server/src/replica/replica-control.ts";
import { verifyMember } from "../../packages/store-server/src/replica/verify-member.ts";
import { changesSince, damageFile, kindOf, readTree } from "./damage-file.ts";
import { contentOf, makeSubjects, type Subject } from "./subjects.ts";

/** `served`: the damage was in nothing that counts, or in what the log has too. */
type Outcome = "served" | "rebuilt" | "refused" | "wrong read" | "abort" | "failed";

/** One case; without an outcome it has only begun. */
export interface CaseReport {
  readonly number: number;
  readonly kind: string;
  readonly what: string;
  readonly outcome?: Outcome;
  readonly failure?: string;
}

type Result = Pick<CaseReport, "outcome" | "failure">;

/** What a member can't do without. */
const PROMISES = ["member.json", "log/N.wal"];

const failed = (failure: string): Result => ({ outcome: "failed", failure });

function judgeRefusal(subject: Subject, kind: string, error: unknown, isSound: boolean): Result {
  const line = messageOf(error);
  const isClear = hasCode(error) && !line.includes("\n") && line.includes(subject.settings.dataDir);
  if (!isClear || !/move this data directory away|use (another|a newer)/.test(line)) {
    return failed(`the refusal does not name file and way out: ${line}`);
  }
  const isNeeded = PROMISES.includes(kind) || (kind.startsWith("state/") && !subject.canRebuild);
  if (!isNeeded) return failed(`refused though log and vote are sound: ${line}`);
  // Without a checksum, only the flags tell that a name has changed.
  if (isSound && !line.includes("belongs to member")) return failed(`verify calls it sound: ${line}`);
  return { outcome: "refused" };
}

async function judgeServing(subject: Subject, member: OpenReplica): Promise<Result | undefined> {
  if ((await contentOf(member)) !== subject.content)
    return { outcome: "wrong read", failure: "it serves other data" };
  const { store } = member.replica;
  const file = `${subject.settings.dataDir}.db`;
  await writeBackupFile(file, (await etcdSnapshot(store.freeze())).chunks);
  const { keys } = await inspectBackup(file);
  const { count } = store.range({ key: Buffer.of(0), rangeEnd: Buffer.of(0), countOnly: true });
  return keys === count
    ? undefined
    : { outcome: "wrong read", failure: `its backup has ${keys} of ${count} keys` };
}

async function judge(subject: Subject, kind: string): Promise<Result> {
  const { dataDir } = subject.settings;
  const before = readTree(dataDir);
  const isSound = await verifyMember(dataDir).then(
    ({ problems }) => problems.length === 0,
    () => false,
  );
  if (changesSince(before, dataDir).length > 0)
    return failed(`verify has changed ${changesSince(before, dataDir)}`);
  const lines: string[] = [];
  const note = (line: string): void => void lines.push(line);
  let member: OpenReplica;
  try {
    member = await openReplica(subject.settings, { note, failed: ({ message }) => note(message) });
  } catch (error) {
    const changes = changesSince(before, dataDir);
    return changes.length > 0
      ? failed(`a refused start has changed ${changes}`)
      : judgeRefusal(subject, kind, error, isSound);
  }
  const wrong = await judgeServing(subject, member)
    .catch((error: unknown) => failed([messageOf(error), ...lines].join("; ")))
    .finally(() => member.stop());
  if (wrong) return wrong;
  const isRebuilt = lines.some((line) => line.includes("was rebuilt"));
  if (isRebuilt && isSound) return failed("verify calls a state sound that had to be rebuilt");
  if (subject.hasPeers) {
    // The others remember what it has acknowledged: the next case goes on from here.
    rmSync(subject.whole, { recursive: true });
    renameSync(dataDir, subject.whole);
  }
  return { outcome: isRebuilt ? "rebuilt" : "served" };
}

function tell(report: CaseReport): Promise<unknown> {
  return new Promise((resolve) => process.send!(report, resolve));
}

async function runCase(subjects: readonly Subject[], seed: number, number: number): Promise<void> {
  const random = seededRandom(seed * 1_000_003 + number);
  const subject = subjects[number % subjects.length]!;
  const { dataDir } = subject.settings;
  rmSync(dataDir, { recursive: true, force: true });
  cpSync(subject.whole, dataDir, { recursive: true });
  const paths = [...readTree(dataDir)].flatMap(([path, content]) => (content?.length ? [path] : [])).sort();
  // Every kind of file comes up; those that hold the data, three times as often.
  const kinds = [...new Set(paths.map(kindOf))].flatMap((one) =>
    /N[.]|MANIFEST/.test(one) ? [one, one, one] : [one],
  );
  const kind = kinds[random.int(kinds.length)]!;
  const ofKind = paths.filter((path) => kindOf(path) === kind);
  const path = ofKind[random.int(ofKind.length)]!;
  const begun = {
    number,
    kind,
    what: `${subject.name}: ${path}: ${damageFile(join(dataDir, path), random)}`,
  };
  await tell(begun);
  await tell({ ...begun, ...(await judge(subject, kind)) });
}

const [folder, ...numbers] = process.argv.slice(2);
const [seed, first, end] = numbers.map(Number) as [number, number, number];
process.on("disconnect", () => process.exit(1));
const subjects = await makeSubjects(folder!);
for (let number = first; number < end; number++) await runCase(subjects, seed, number);
process.exit(0);
