/** What people do with custom resources all day, by the real kubectl. */
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import test from "ava";
import { TestCluster } from "./support/test-cluster.ts";

const DEFINITION = `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: widgets.example.com }
spec:
  group: example.com
  scope: Namespaced
  names: { plural: widgets, kind: Widget }
  versions:
    - name: v1
      served: true
      storage: true
      schema:
        openAPIV3Schema:
          type: object
          properties: { size: { type: integer, description: How large it is. } }
`;
const widget = (size: number) =>
  `apiVersion: example.com/v1\nkind: Widget\nmetadata: { name: a }\nsize: ${size}\n`;

test("a custom resource is applied, changed in both ways, explained and deleted", async (t) => {
  const cluster = await TestCluster.start({ members: 1 });
  t.teardown(() => cluster.close());
  const apply = async (text: string, ...more: string[]) => {
    const file = join(cluster.folder, "applied.yaml");
    await writeFile(file, text);
    return cluster.kubectlOutput(["apply", "-f", file, "-o", "jsonpath={.size}", ...more]);
  };
  await apply(DEFINITION);
  await cluster.kubectlOutput(["wait", "--for=jsonpath={.status.acceptedNames.kind}=Widget", "crd", "--all"]);
  await cluster.kubectlOutput(["wait", "--for=condition=Established", "crd", "--all"]);
  t.is(await apply(widget(1)), "1");
  t.is(await apply(widget(2)), "2");
  t.is(await apply(widget(3), "--server-side"), "3");
  t.regex(await cluster.kubectlOutput(["explain", "widget.size"]), /How large it is/);
  t.regex(await cluster.kubectlOutput(["delete", "widgets", "--all"]), /"a" deleted/);
});
