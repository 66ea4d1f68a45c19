/**
 * `npm run upgrade [-- 1.35]`: three member processes go from a Kubernetes release (default: the one before
 * the newest) to the next and back, under load, with a kill -9 of the leader in each direction.
 */
import { once } from "node:events";
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePorts } from "../packages/base/src/contract/free-ports.ts";
import { KUBERNETES } from "../packages/base/src/kubernetes-version.ts";
import { LocalCluster } from "../packages/quorate/src/index.ts";
import { readRelease } from "../packages/server/src/flags/effective-version.ts";
import { PlaneClient } from "../packages/testing/src/plane-client.ts";
import { LATER_OBJECTS } from "./upgrade/later-objects.ts";
import { upgradeAndRollBack } from "./upgrade/upgrade-and-roll-back.ts";

const READY_MS = 180_000;
/** The API ports, and above them the peer ports. */
const PORTS = 13;
const from = process.argv[2] ? readRelease(process.argv[2], "the version") : KUBERNETES.minor - 1;
if (!LATER_OBJECTS.has(from + 1)) throw new Error(`later-objects.ts has no release after 1.${from}`);

const folder = await mkdtemp(join(tmpdir(), "quorate-upgrade-"));
const [basePort] = await freePorts(PORTS);
const cluster = await LocalCluster.prepare({ dataDirectory: folder, members: 3, basePort, restart: false });
const pem = (name: string) => readFile(join(cluster.layout.certificateFolder, name), "utf8");
const [ca, admin] = [
  await pem("ca.crt"),
  { certificate: await pem("admin.crt"), key: await pem("admin.key") },
];
const clients = cluster.layout.members.map(({ endpoint }) => new PlaneClient(endpoint, ca, admin));
const minors = [from, from, from];

async function start(index: number): Promise<void> {
  const member = cluster.members[index]!;
  member.start([`--emulated-version=1.${minors[index]}`]);
  await once(member, "ready", { signal: AbortSignal.timeout(READY_MS) });
}

async function restart(index: number, minor: number): Promise<void> {
  await cluster.members[index]!.stop();
  minors[index] = minor;
  await start(index);
}

async function killLeader(): Promise<void> {
  while (cluster.leader === undefined)
    await once(cluster, "leader", { signal: AbortSignal.timeout(READY_MS) });
  const member = cluster.getMember(cluster.leader);
  const died = once(member, "died");
  member.kill("SIGKILL");
  await died;
  await start(cluster.members.indexOf(member));
}

try {
  await Promise.all(minors.map((_, index) => start(index)));
  const writes = await upgradeAndRollBack({ clients, restart, killLeader }, from, console.log);
  console.log(`None of ${writes} acknowledged writes was lost.`);
} catch (error) {
  process.exitCode = 1;
  console.error(error, `\nThe members' logs are in ${join(folder, "logs")}.`);
} finally {
  for (const client of clients) client.close();
  await cluster.stop();
}
if (!process.exitCode) await rm(folder, { recursive: true, force: true });
