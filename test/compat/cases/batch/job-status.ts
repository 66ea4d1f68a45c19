/** The status of Jobs and its transitions. */
import { cases } from "../../src/cases.ts";
import { job } from "./objects.ts";

const [EARLY, LATE] = ["2020-01-01T00:00:00Z", "2020-01-01T00:05:00Z"];
const having = (...types: string[]) => ({ conditions: types.map((type) => ({ type, status: "True" })) });
const COMPLETE = { ...having("SuccessCriteriaMet", "Complete"), startTime: EARLY, completionTime: LATE, succeeded: 1 };
const FAILED = { ...having("FailureTarget", "Failed"), startTime: EARLY, failed: 1 };

export default cases({}, (c) => {
  const x = c.kind(job);
  const from = (status: object) => ({ fromStatus: { status } });
  const set = (title: string, status: object, old: object = {}, subject = x) => subject.status(title, { status }, from(old));
  set("negative", { active: -1, succeeded: -1, failed: -1, ready: -1, terminating: -1 });
  set("uncounted", { uncountedTerminatedPods: { succeeded: ["a", "", "a"], failed: ["a", "", "b"] } });
  set("more ready than active", { ready: 2, active: 1 });
  set("complete", COMPLETE);
  set("failed", FAILED);
  for (const types of [["Complete"], ["Failed"], ["Complete", "Failed"], ["Complete", "FailureTarget"], ["SuccessCriteriaMet", "Failed", "FailureTarget"]]) set(types.join(" and "), having(...types));
  set("completion time without the condition", { completionTime: LATE });
  set("completed before the start", { ...COMPLETE, startTime: LATE, completionTime: EARLY });
  set("finished with pods", { ...COMPLETE, active: 1, terminating: 1, uncountedTerminatedPods: { failed: ["a"] } });
  set("pods after the end", { ...FAILED, active: 1, terminating: 1, uncountedTerminatedPods: { succeeded: ["a"] } }, FAILED);
  set("complete is reverted", {}, COMPLETE);
  set("failed is reverted", {}, FAILED);
  set("completion time changed", { ...COMPLETE, completionTime: "2020-01-02T00:00:00Z" }, COMPLETE);
  set("start time changed", { startTime: LATE }, { startTime: EARLY });
  set("start time changed on resume", { startTime: LATE, conditions: [{ type: "Suspended", status: "False" }] }, { startTime: EARLY, ...having("Suspended") });
  const idle = x.with({ "spec.suspend": true, "spec.completions": 0 });
  set("start time removed while suspended", {}, { startTime: EARLY }, idle);
  set("no work and no start", { ...COMPLETE, startTime: undefined }, {}, idle);
  set("indexes of a plain Job", { completedIndexes: "0", failedIndexes: "" });

  const indexed = x.with({ "spec.completionMode": "Indexed", "spec.completions": 10, "spec.backoffLimitPerIndex": 1 });
  for (const [completedIndexes, failedIndexes] of [["0,2-4", "1,5-9"], ["1,3-5", "0,2,5"], ["x,4", "y,4"], ["10", "2,1"], ["", "3"], ["7-8", "1-9"]]) set(`indexes ${completedIndexes} and ${failedIndexes}`, { completedIndexes, failedIndexes }, {}, indexed);
  set("succeeded decreases", { succeeded: 1 }, { succeeded: 2 }, indexed);
  set("succeeded decreases in an elastic Job", { succeeded: 1 }, { succeeded: 2 }, indexed.with({ "spec.parallelism": 10 }));
  set("complete without the success criteria", { ...COMPLETE, ...having("Complete") }, {}, indexed.with({ "spec.successPolicy.rules": [{ succeededCount: 1 }] }));

  x.table("running", { "spec.parallelism": 3 });
  x.table("complete", {}, from(COMPLETE));
  x.table("failing", {}, from(having("FailureTarget")));
  x.list("fieldSelector=status.successful=1", from(COMPLETE));
  x.list("fieldSelector=status.active=1");
});
