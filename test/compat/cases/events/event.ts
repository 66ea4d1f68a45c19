/** Events, in core/v1 and in events.k8s.io/v1. */
import { cases, long } from "../../src/cases.ts";

export default cases({}, (c) => {
  const eventTime = "2020-01-01T00:00:00.000001Z";
  const time = "2020-01-01T00:00:00Z";
  const object = { kind: "Pod", namespace: c.namespace, name: "a" };
  const report = { eventTime, reportingInstance: "a", action: "a", reason: "a", type: "Normal" };
  const old = c.kind({ apiVersion: "v1", kind: "Event", involvedObject: object });
  old.create("any name and finalizer", { "metadata.name": "A b", "metadata.finalizers": ["cleanup"], message: long(1025), type: "x" });
  old.each("involvedObject.namespace", [undefined, "other"]);
  old.create("a time needs a report", { eventTime });
  old.with({ ...report, reportingComponent: "a" }).each("involvedObject.namespace", [undefined, "other"]);
  old.update("everything changes", { reason: "b", count: 2, "involvedObject.name": "b", series: {} });
  old.table("minimal");
  old.table("full", { reason: "a", type: "Normal", message: " a ", count: 3, source: { component: "a", host: "b" }, "involvedObject.fieldPath": "spec" });
  for (const selector of ["involvedObject.name=a", "source=", "reportingComponent!=", "regarding.name=a"]) old.list(`fieldSelector=${selector}`);
  for (const propagationPolicy of ["Foreground", "Orphan"]) old.delete(propagationPolicy, { propagationPolicy });

  const e = c.kind({ apiVersion: "events.k8s.io/v1", kind: "Event", ...report, reportingController: "a", regarding: object });
  e.create("valid", { series: { count: 2, lastObservedTime: eventTime }, note: "é".repeat(512) });
  e.create("name and finalizer", { "metadata.name": "A b", "metadata.finalizers": ["cleanup"] });
  e.create("limits count bytes", { note: "é".repeat(513), reason: "é".repeat(65), action: "é".repeat(65), reportingInstance: "é".repeat(65), reportingController: "a b" });
  e.create("without a time", { eventTime: undefined, type: undefined, series: { count: 1 } });
  e.create("deprecated fields", { deprecatedCount: 1, deprecatedSource: { host: "a" }, deprecatedFirstTimestamp: time, deprecatedLastTimestamp: time });
  e.update("series", { series: { count: 2, lastObservedTime: eventTime } });
  e.update("invalid series", { series: { count: 1 } });
  e.update("immutable fields", { "regarding.name": "b", related: {}, reason: "b", note: "b", type: "Warning", action: "b", reportingController: "b", reportingInstance: "b", eventTime: "2020-01-01T00:00:00.000002Z", deprecatedCount: 1, deprecatedSource: { host: "a" }, deprecatedFirstTimestamp: time, deprecatedLastTimestamp: time });
  for (const selector of ["regarding.name=a", "reportingController=a", "involvedObject.name=a"]) e.list(`fieldSelector=${selector}`);
  e.delete("new API, Foreground", { propagationPolicy: "Foreground" });
});
