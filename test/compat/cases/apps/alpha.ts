/** Workloads and Jobs with the alpha feature gates on. */
import { cases } from "../../src/cases.ts";
import { POLICIES } from "../admissionregistration/objects.ts";
import { cronJob, job } from "../batch/objects.ts";
import { workload } from "./workload.ts";

export default cases({ alpha: true }, (c) => {
  const set = c.kind(workload("StatefulSet"));
  set.each("spec.updateStrategy", [{ type: "Recreate" }, { type: "Recreate", rollingUpdate: {} }, { type: "Slow" }]);
  set.update("to Recreate", { "spec.updateStrategy": { type: "Recreate" } });

  const [basic, gang] = [{ basic: {} }, (minCount?: number) => ({ gang: { minCount } })];
  const all = { all: {} };
  const spec = c.kind(job).at("spec");
  spec.each("scheduling", [{}, { schedulingPolicy: basic }, { schedulingPolicy: gang() }, { schedulingPolicy: gang(1) }, { schedulingPolicy: gang(2) }, { schedulingPolicy: gang(-1) }, { schedulingPolicy: {} }, { disruptionMode: all }, { disruptionMode: all, schedulingPolicy: {} }, { disruptionMode: all, schedulingPolicy: basic }, { disruptionMode: all, schedulingPolicy: gang() }, { disruptionMode: all, schedulingPolicy: { ...basic, ...gang() } }, { disruptionMode: { single: {} } }]);
  const from = { parallelism: 3, scheduling: { schedulingPolicy: gang(2) } };
  spec.update("minCount", { "scheduling.schedulingPolicy": gang(3) }, { from });
  spec.update("parallelism below minCount", { parallelism: 1 }, { from });
  spec.update("gang to basic", { "scheduling.schedulingPolicy": basic }, { from });
  spec.update("policy removed", { scheduling: {} }, { from });
  spec.update("scheduling added", { scheduling: { schedulingPolicy: basic } });
  const cron = c.kind(cronJob).at("spec.jobTemplate.spec");
  cron.create("gang above the default parallelism", { scheduling: { schedulingPolicy: gang(2) } });
  cron.update("gang to basic in a template", { "scheduling.schedulingPolicy": basic }, { from });

  for (const base of POLICIES.filter(({ kind }) => kind.startsWith("Mutating"))) {
    c.kind({ ...base, apiVersion: "admissionregistration.k8s.io/v1beta1" }).create(`${base.kind} in v1beta1`);
  }
});
