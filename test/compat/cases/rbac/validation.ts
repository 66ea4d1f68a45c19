/** Validation of RBAC roles and bindings. */
import { cases } from "../../src/cases.ts";

const apiVersion = "rbac.authorization.k8s.io/v1";

export default cases({}, (c) => {
  for (const kind of ["Role", "ClusterRole"]) {
    const role = c.kind({ apiVersion, kind, rules: [{ verbs: ["get"], apiGroups: [""], resources: ["pods"] }] });
    for (const name of ["A:b", "a%"]) role.create(`${kind} named ${name}`, { "metadata.name": name });
    for (const rules of [undefined, [], [{}], [{ verbs: ["get"], nonResourceURLs: ["/a"] }], [{ verbs: [], nonResourceURLs: ["/a"], resourceNames: ["a"] }]]) role.create(`${kind} with ${JSON.stringify(rules)}`, { rules });
    role.update(`${kind} without verbs`, { "rules[0].verbs": undefined });
    role.update(`${kind} without rules`, { rules: [] });
    role.table(kind);
    if (kind === "ClusterRole") {
      role.each("aggregationRule", [{}, { clusterRoleSelectors: [{}] }, { clusterRoleSelectors: [{ matchExpressions: [{ key: "a", operator: "In", values: ["a b"] }] }] }]);
      role.merge("aggregated", { metadata: { labels: { a: "b" } } }, { from: { rules: undefined, aggregationRule: { clusterRoleSelectors: [{ matchLabels: { none: "none" } }] } } });
    }

    const binding = c.kind({ apiVersion, kind: `${kind}Binding`, roleRef: { kind: "ClusterRole", name: "absent" } });
    const subjects = [{ kind: "User", name: "u" }, { kind: "Group", name: "g" }, { kind: "ServiceAccount", name: "s", namespace: "n" }];
    binding.create(`${kind}Binding`, { subjects });
    for (const roleRef of [{}, { kind: "Role", name: "a" }, { apiGroup: "a", kind: "ClusterRole", name: "a/b" }]) binding.create(`${kind}Binding to ${JSON.stringify(roleRef)}`, { roleRef });
    binding.create(`${kind}Binding with bad subjects`, { subjects: [{}, { kind: "User", apiGroup: "a" }, { kind: "Group", name: "g", apiGroup: "a" }, { kind: "ServiceAccount", name: "S", apiGroup: "a" }, { kind: "ServiceAccount" }] });
    binding.update(`${kind}Binding subjects`, { subjects });
    binding.update(`${kind}Binding roleRef`, { "roleRef.name": "other" });
    binding.table(`${kind}Binding`, { subjects });
  }
});
