/** FlowSchemas and PriorityLevelConfigurations. */
import { cases } from "../../src/cases.ts";

const apiVersion = "flowcontrol.apiserver.k8s.io/v1";
const everything = { verbs: ["*"], apiGroups: ["*"], resources: ["*"], namespaces: ["*"] };
const [user, group, serviceAccount] = [{ name: "nobody" }, { name: "none" }, { name: "*", namespace: "none" }];
const conditions = [{ type: "A" }, { type: "A" }, {}];

export default cases({}, (c) => {
  // The APF controller writes the status of a stored schema at any time.
  const schema = c.kind({ apiVersion, kind: "FlowSchema", spec: { priorityLevelConfiguration: { name: "catch-all" }, rules: [{ subjects: [{ kind: "User", user }], resourceRules: [everything] }] } }).using({ without: ["status", "managedFields"] });
  const spec = schema.at("spec");
  schema.create("valid schema");
  schema.create("empty schema", { spec: {} });
  schema.each("metadata.name", ["exempt", "catch-all"]);
  spec.each("matchingPrecedence", [-1, 1, 10_000, 10_001]);
  spec.each("distinguisherMethod", [{ type: "ByUser" }, {}]);
  spec.create("bad level", { "priorityLevelConfiguration.name": "A", "rules[+]": {} });
  const rule = spec.at("rules[0]");
  for (const kind of ["User", "Group", "ServiceAccount", "Other"]) rule.each("subjects", [[{ kind }], [{ kind, user, group, serviceAccount }], [{ kind, user: {}, group: {}, serviceAccount: {} }]]);
  rule.create("bad service account", { subjects: [{ kind: "ServiceAccount", serviceAccount: { name: "A", namespace: "a.b" } }] });
  rule.each("resourceRules[0]", [{}, { verbs: ["*", "get"], apiGroups: ["*", ""], resources: ["*", "pods"], namespaces: ["*", "a"] }, { ...everything, verbs: ["fetch"], namespaces: ["a", "A"] }, { ...everything, namespaces: undefined, clusterScope: true }, { ...everything, namespaces: [], clusterScope: true }]);
  rule.each("nonResourceRules[0]", [{}, { verbs: ["*", "get"], nonResourceURLs: ["*", "/"] }, { verbs: ["post"], nonResourceURLs: ["", "a", "/a b", "/a//b", "/a*", "/*/*", "/*/a"] }, { verbs: ["get"], nonResourceURLs: ["/", "/*", "/a/*"] }]);
  schema.merge("precedence", { spec: { matchingPrecedence: 5 } });
  schema.merge("schema conditions", { status: { conditions } }, { sub: "status" });
  schema.merge("schema status keeps the rest", { metadata: { labels: { a: "b" } }, spec: { matchingPrecedence: 5 } }, { sub: "status" });

  const level = c.kind({ apiVersion, kind: "PriorityLevelConfiguration", spec: { type: "Limited", limited: { limitResponse: { type: "Queue", queuing: {} } } } });
  level.create("valid level");
  level.each("spec", [{}, { type: "Other", limited: {} }, { type: "Limited", exempt: {} }, { type: "Exempt", limited: {}, exempt: { nominalConcurrencyShares: -1, lendablePercent: 101 } }]);
  for (const name of ["exempt", "catch-all"]) level.create(`level named ${name}`, { "metadata.name": name });
  level.create("reserved annotation", { "metadata.annotations[flowcontrol.k8s.io/v1beta3-preserve-zero-concurrency-shares]": "" });
  const limited = level.at("spec.limited");
  limited.create("negative numbers", { nominalConcurrencyShares: -1, lendablePercent: -1, borrowingLimitPercent: -1, "limitResponse.queuing": { queues: -1, handSize: -1, queueLengthLimit: -1 } });
  limited.create("no shares", { nominalConcurrencyShares: 0 });
  limited.each("limitResponse", [{}, { type: "Queue" }, { type: "Reject" }, { type: "Reject", queuing: {} }, { type: "Drop", queuing: {} }]);
  limited.each("limitResponse.queuing", [{ queues: 10_000_001, handSize: 1 }, { queues: 4 }, { queues: 1024, handSize: 6 }, { queues: 1024, handSize: 7 }]);
  limited.update("shares", { nominalConcurrencyShares: 1 });
  level.status("level conditions", { "status.conditions": conditions });
  level.status("level status keeps the rest", { "metadata.labels": { a: "b" }, "status.conditions": [{ type: "A" }] });
  level.table("queuing");
  c.request("shares of the exempt level", `PATCH /apis/${apiVersion}/prioritylevelconfigurations/exempt?dryRun=All`, { spec: { exempt: { nominalConcurrencyShares: 5 } } }, { contentType: "application/merge-patch+json", only: ["spec"] });
});
