/** The scheduling fields of pods. */
import { cases, long, times } from "../../src/cases.ts";
import { container, POD, PREFERRED, REQUIRED, TEMPLATE } from "./base.ts";

const is = (key: string, operator: string, ...values: string[]) => ({ key, operator, values });

export default cases({}, (c) => {
  const pod = c.kind(POD).with({ "metadata.labels": { app: "a", tier: "t" } }).at("spec");
  const template = c.kind(TEMPLATE).at("template.spec");

  pod.create("names", { nodeName: "A", hostname: "a.b", subdomain: "A", restartPolicy: "Often", dnsPolicy: "Any", nodeSelector: { "a b": "c d" } });
  template.create("names that admission looks up", { serviceAccountName: "A", priorityClassName: "A", runtimeClassName: "", preemptionPolicy: "Often" });
  template.each("preemptionPolicy", ["", "Never"]);
  template.each("serviceAccount", ["old"]);
  for (const subject of [pod, template]) subject.each("terminationGracePeriodSeconds", [-5, 0]);
  pod.each("activeDeadlineSeconds", [0, 1, 2 ** 31]);
  pod.create("a name with dots", { "/metadata.name": "a.b" });
  pod.each("hostnameOverride", ["", "a.b", "A", `${long(40)}.${long(24)}`]);
  pod.create("hostnameOverride beside others", { hostnameOverride: "a", hostNetwork: true, setHostnameAsFQDN: true });
  pod.each("hostAliases", [[{ ip: "", hostnames: ["A"] }, { ip: "01.1.1.1" }, { ip: "::ffff:1.1.1.1" }], [{ ip: "1.1.1.1" }, { ip: "1.1.1.1" }, { ip: "FD00:0::1" }]]);
  pod.each("imagePullSecrets", [[{ name: "a" }, { name: "a" }, {}, {}]]);
  for (const dnsConfig of [undefined, { searches: ["A"] }, { nameservers: ["FD00::1"] }]) pod.create(`dnsPolicy None with ${JSON.stringify(dnsConfig)}`, { dnsPolicy: "None", dnsConfig });
  pod.create("DNS entries", { dnsConfig: { nameservers: ["a", "01.1.1.1", "1.1.1.1", "::1"], searches: [".", "a.", "_a.b", "A", "a.."], options: [{}, { name: "ndots" }] } });
  pod.create("many search paths", { "dnsConfig.searches": times(33, () => long(63)) });
  pod.create("readiness gates", { readinessGates: [{}, { conditionType: "a b" }, { conditionType: "a.b/c" }] });
  pod.each("schedulingGates", [[{}, { name: "a" }, { name: "a" }], [{ name: "a" }]]);
  pod.create("scheduling gates on a node", { nodeName: "a", schedulingGates: [{ name: "a" }] });
  for (const subject of [pod, template]) subject.each("ephemeralContainers", [[container("debug")]]);
  template.create("a template's metadata", { "/template.metadata": { labels: { "a b": "c" }, annotations: { "a b": "c" } } });
  template.update("a template's generation and warnings", { "nodeSelector[beta.kubernetes.io/os]": "linux" });
  template.update("no warnings without a change of the template", { "/metadata.labels.a": "b" }, { from: { "template.spec.nodeSelector[beta.kubernetes.io/os]": "linux" } });
  template.update("an invalid template", { containers: [] });
  template.table("the columns of a template");

  pod.create("tolerations", { tolerations: [{}, { key: "a b" }, { key: "a", value: "b c" }, { key: "a", operator: "Exists", value: "b" }, { key: "a", operator: "In" }, { key: "a", operator: "Lt", value: "1" }, { key: "a", effect: "Never" }, { key: "a", tolerationSeconds: 0 }, { operator: "Exists" }] });

  const expressions = [is("a", "In"), is("a", "Exists", "b"), is("a", "Gt"), is("a", "Lt", "1"), is("a b", "Is"), is("a", "NotIn", "b c")];
  const term = { matchExpressions: expressions, matchFields: [is("metadata.name", "In"), is("metadata.name", "Exists"), is("spec.a", "In", "a"), is("metadata.name", "NotIn", "A")] };
  pod.create("node affinity", { "affinity.nodeAffinity": { [REQUIRED]: { nodeSelectorTerms: [term] }, [PREFERRED]: [{ weight: 0, preference: term }, { weight: 101 }] } });
  pod.create("no node terms", { "affinity.nodeAffinity": { [REQUIRED]: {} } });
  const deprecated = { matchExpressions: [is("beta.kubernetes.io/arch", "In", "arm")] };
  pod.create("node labels that warn", { "affinity.nodeAffinity": { [REQUIRED]: { nodeSelectorTerms: [deprecated] }, [PREFERRED]: [{ weight: 1, preference: { matchExpressions: [is("beta.kubernetes.io/os", "In", "a b")] } }] } });

  const keyed = [{ matchLabelKeys: ["a b"], mismatchLabelKeys: ["a b"] }, { labelSelector: {}, matchLabelKeys: ["a b", "x"], mismatchLabelKeys: ["c d", "x"] }, { labelSelector: { matchLabels: { app: "a" } }, matchLabelKeys: ["x", "app"] }, { labelSelector: { matchExpressions: [is("app", "Exists"), is("app", "Exists")] }, matchLabelKeys: ["app"] }];
  const terms = [{ topologyKey: "" }, { topologyKey: "a b", namespaces: ["A"] }, { labelSelector: { matchExpressions: [is("a", "In", "b c")] }, namespaceSelector: { matchLabels: { a: "b c" } } }, ...keyed].map((more) => ({ topologyKey: "zone", ...more }));
  const valid = [{ topologyKey: "zone" }, { topologyKey: "zone", labelSelector: { matchLabels: { a: "b" } }, matchLabelKeys: ["app", "none"], mismatchLabelKeys: ["tier"] }];
  const affinity = (list: object[], weight: number) => ({ [REQUIRED]: list, [PREFERRED]: list.map((podAffinityTerm) => ({ weight, podAffinityTerm })) });
  const spread = (list: object[]) => list.map((more, index) => ({ maxSkew: 1, topologyKey: `k${index}`, whenUnsatisfiable: "DoNotSchedule", ...more }));
  for (const [name, subject] of Object.entries({ pod, template })) {
    subject.create(`pod affinity of a ${name}`, { affinity: { podAffinity: affinity(terms, 0), podAntiAffinity: affinity(terms.slice(0, 1), 101) } });
    subject.create(`valid pod affinity of a ${name}`, { affinity: { podAffinity: affinity(valid, 1), podAntiAffinity: affinity(valid, 100) } });
    subject.create(`label keys in the spread of a ${name}`, { topologySpreadConstraints: spread(keyed.map(({ labelSelector, matchLabelKeys }) => ({ labelSelector, matchLabelKeys }))) });
    subject.create(`valid spread of a ${name}`, { topologySpreadConstraints: spread([{ topologyKey: "failure-domain.beta.kubernetes.io/zone" }, { labelSelector: {}, matchLabelKeys: ["app"], minDomains: 1, nodeTaintsPolicy: "Honor" }]) });
  }
  pod.create("spread", { topologySpreadConstraints: spread([{ maxSkew: 0, topologyKey: "", whenUnsatisfiable: "" }, { topologyKey: "k2" }, { minDomains: 0 }, { minDomains: 1, whenUnsatisfiable: "ScheduleAnyway" }, { nodeAffinityPolicy: "", nodeTaintsPolicy: "Obey" }, { labelSelector: { matchLabels: { a: "b c" } } }]) });
});
