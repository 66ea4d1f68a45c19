/** CronJobs. */
import { cases, long } from "../../src/cases.ts";
import { cronJob } from "./objects.ts";

export default cases({}, (c) => {
  const x = c.kind(cronJob);
  const spec = x.at("spec");
  x.create("valid");
  x.create("empty spec", { spec: {} });
  x.each("metadata.name", ["a.b", long(52), long(53)]);
  spec.each("schedule", ["@daily", "@every 5m", "@every x", "@never", " ", "* * * *", "60 * * * *", "*/0 * * * *", "5-1 * * * *", "0 0 ? JAN-MAR sun", "0 0 * * 7", "a * * * *", "TZ=UTC 0 * * * *", "CRON_TZ=Europe/Oslo @daily", "TZ=Mars 0 * * * *", "TZ=UTC", "TZ=UTC ", "0 * * * TZ"]);
  spec.each("timeZone", ["UTC", "Europe/Oslo", "Etc/GMT+1", "", "Local", "local", "europe/oslo", "Mars/Olympus", "../UTC", "Europe//Oslo", "-1"]);
  spec.each("concurrencyPolicy", ["Forbid", "Queue"]);
  spec.create("negative numbers", { startingDeadlineSeconds: -1, successfulJobsHistoryLimit: -1, failedJobsHistoryLimit: -1 });
  const job = spec.at("jobTemplate.spec");
  job.create("selector", { selector: {}, manualSelector: true });
  job.create("invalid job", { backoffLimit: -1, backoffLimitPerIndex: 1, podReplacementPolicy: "Never", "template.spec.restartPolicy": undefined });
  job.create("indexed without completions", { completionMode: "Indexed" });
  job.create("failure policy", { podFailurePolicy: { rules: [{ action: "Ignore", onPodConditions: [{ type: "A" }] }] } });
  const warned = { completionMode: "Indexed", completions: 100_001, parallelism: 10_001, "template.spec.nodeSelector": { "beta.kubernetes.io/os": "linux" } };
  job.create("warnings", warned);
  job.update("warnings", warned);
  job.update("no repeated warnings", {}, { from: warned });
  spec.update("zone in the schedule", { schedule: "TZ=UTC 0 * * * *" });
  spec.update("unknown zone", { timeZone: "Mars" }, { from: { timeZone: "UTC" } });
  x.status("spec is kept", { "spec.suspend": true, "status.active": [{ name: "a" }] });
  x.table("suspended", { "spec.suspend": true, "spec.timeZone": "UTC" }, { fromStatus: { "status.active": [{ name: "a" }] } });
  x.delete("default propagation");
});
