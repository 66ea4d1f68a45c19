/** What is wrong with a cluster, from its members' status, and what to do about it. The worst comes first. */

/**
 * @typedef {object} Problem
 * @property {"bad" | "warn"} tone
 * @property {string} title
 * @property {string} advice Commands are between backticks.
 *
 * @typedef {object} Member
 * @property {string} [id]
 * @property {string} name
 * @property {string} role
 * @property {number} [appliedIndex]
 * @property {string[]} alarms
 * @property {string} [problem]
 * @property {{ url: string, isUploading: boolean, until?: number, problem?: string }} [backup]
 */

/** @type {Problem} */
export const NO_RESPONSE = {
  tone: "bad",
  title: "No response from this member: the data is stale.",
  advice: "`quorate status` shows which members run, and `quorate ui` gives a link to one of them.",
};

/** For users who may not see the members. @type {Problem} */
export const NO_STORE = {
  tone: "bad",
  title: "This server can't reach a majority of its store: writes fail, and what you see may be stale.",
  advice: "An administrator sees which members are down with `quorate status`, and starts them again.",
};

/** @type {Problem} */
export const LOGGED_OUT = {
  tone: "bad",
  title: "Your login has expired or was revoked: the data is stale.",
  advice: "Run `quorate ui` for a new link, or log out and paste another token.",
};

const ALARMS = new Map([
  [
    "NOSPACE",
    "Writes that grow the store are rejected. Free disk space, delete objects or raise the quota; the " +
      "alarm clears once there is room.",
  ],
  [
    "CORRUPT",
    "A member's data differs from the others', and writes are rejected. The leader's log names it: run " +
      "`quorate member replace NAME`.",
  ],
]);

/** @param {readonly Member[]} members */
const namesOf = (members) => members.map(({ name, id }) => name || id).join(", ");

/** @param {readonly Member[]} members */
const leaderOf = (members) => members.find(({ role }) => role === "leader");

/**
 * @param {readonly Member[]} members
 * @param {readonly Member[]} earlier As they were some seconds ago. A member lags if it has still not
 * applied what the leader had then.
 * @returns {Problem[]}
 */
export function problemsOf(members, earlier = []) {
  /** @type {Problem[]} */
  const problems = [];
  const leader = leaderOf(members);
  if (members.length > 0 && !leader) problems.push(leaderless(members));
  for (const alarm of new Set(members.flatMap(({ alarms }) => alarms))) {
    const advice = ALARMS.get(alarm.split(/\W/)[0] ?? "") ?? "The members' logs say why.";
    problems.push({ tone: "bad", title: `Alarm: ${alarm}.`, advice });
  }
  if (!leader) return problems;
  problems.push(...backupProblems(members, leader));
  const down = members.filter(({ role }) => role === "unknown");
  if (down.length > 0) {
    problems.push({
      tone: "warn",
      title: `No response from ${namesOf(down)}: the cluster works, but tolerates fewer failures.`,
      advice: "Start each again on its data directory. If that is lost, run `quorate member replace NAME`.",
    });
  }
  for (const member of members) {
    const { appliedIndex } = member;
    if (appliedIndex === undefined || member === leader) continue;
    const lag = (leader.appliedIndex ?? 0) - appliedIndex;
    if (lag <= 0 || appliedIndex >= (leaderOf(earlier)?.appliedIndex ?? 0)) continue;
    problems.push({
      tone: "warn",
      title: `${namesOf([member])} lags behind the leader by ${lag} ${lag === 1 ? "entry" : "entries"}.`,
      advice: "After a restart it catches up by itself. Otherwise check its disk, its network and its log.",
    });
  }
  return problems;
}

/**
 * The leader uploads the continuous backup, so its status counts.
 *
 * @param {readonly Member[]} members
 * @param {Member} leader
 * @returns {Problem[]}
 */
function backupProblems(members, { name, backup }) {
  if (!backup && members.some((member) => member.backup)) {
    const title = `Nothing is backed up: the leader ${name} has no --backup-url.`;
    return [{ tone: "bad", title, advice: "Restart it with the `--backup-url` of the other members." }];
  }
  if (!backup?.problem) return [];
  const { url, until, problem } = backup;
  const reach = until
    ? `It can restore up to ${new Date(until).toISOString()}.`
    : "No restorable moment is known.";
  const advice = `${reach} Check that ${name} can write to \`${url}\`; uploads resume by themselves.`;
  return [{ tone: "bad", title: `The backup is behind or failing: ${problem}`, advice }];
}

/** @param {readonly Member[]} members @returns {Problem} */
function leaderless(members) {
  const voters = members.filter(({ role }) => role !== "learner");
  const down = voters.filter(({ role }) => role === "unknown");
  const up = voters.length - down.length;
  if (up > voters.length / 2) {
    return {
      tone: "bad",
      title: "The cluster has no leader: writes wait for an election.",
      advice: "If this lasts more than a few seconds, check the network between the members and their disks.",
    };
  }
  return {
    tone: "bad",
    title: `The majority is lost: ${up} of ${voters.length} members up. Writes fail; reads may be stale.`,
    advice:
      `Start ${namesOf(down)} again, or repair the network to them: nothing else is needed. Only if their ` +
      "data is gone for good, use `quorate snapshot recover` and `quorate snapshot restore`.",
  };
}
