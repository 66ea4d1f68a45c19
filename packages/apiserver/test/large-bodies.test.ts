/** Large bodies take other ways than small ones, with the same results. */

import { yamlDocuments, yamlText } from "@quorate/codec/yaml";
import { builtinSchema } from "@quorate/kinds";
import { encodeProtobuf } from "@quorate/schema";
import { CONFIG_MAPS } from "./support/objects.ts";
import { testWithServer } from "./support/with-server.ts";

const test = testWithServer();
const YAML = { "content-type": "application/yaml" };
const AS_YAML = { accept: "application/yaml" };
const APPLY = { "content-type": "application/apply-patch+yaml" };
const DRY = `${CONFIG_MAPS}?dryRun=All`;
const PADDING = `# ${"-".repeat(70_000)}\n`;

test("large YAML is read as small YAML is, with the same warnings and errors", async (t) => {
  const { admin } = t.context;
  const head = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\n";
  const ends = [
    "data:\n  k: &a one\n  l: *a\n  k: two\n",
    "data: {k: yes}\n",
    "data: {k: [}\n",
    "---\na: b\n",
  ];
  const ways = [
    (body: string) => admin.post(DRY, body, YAML),
    (body: string) => admin.request("PATCH", `${CONFIG_MAPS}/a?fieldManager=m&dryRun=All`, body, APPLY),
  ];
  const statuses = [];
  for (const send of ways) {
    for (const end of ends) {
      const [small, large] = (await Promise.all([send(head + end), send(head + end + PADDING)])).map(
        ({ status, headers, json }) => ({
          status,
          warning: headers["warning"],
          data: json.data,
          message: json.message,
        }),
      );
      t.deepEqual(large, small);
      statuses.push(large!.status);
    }
  }
  t.deepEqual(statuses, [201, 400, 400, 400, 201, 400, 400, 400]);
});

test("a large object is written as YAML as a small one is, alone and in a list", async (t) => {
  const { admin } = t.context;
  for (const [name, lines] of Object.entries({ l1: 1, l2: 20_000, l3: 1 })) {
    const data = { text: "a line\n".repeat(lines), number: "0X1F" };
    t.is((await admin.post(CONFIG_MAPS, { metadata: { name }, data })).status, 201);
  }
  const one = `${CONFIG_MAPS}/l2`;
  t.is((await admin.get(one, AS_YAML)).text, yamlText((await admin.get(one)).json));
  const [list] = yamlDocuments((await admin.get(CONFIG_MAPS, AS_YAML)).text);
  t.deepEqual((list!.value as { items: unknown }).items, (await admin.get(CONFIG_MAPS)).json.items);
});

test("the lists of a body hold 100,000 objects at most, in every encoding", async (t) => {
  const { admin } = t.context;
  const mapOf = (count: number) => ({ metadata: { name: "a" }, other: new Array(count).fill({ a: {} }) });
  t.is((await admin.post(DRY, mapOf(100_000))).status, 201);
  const owned = { metadata: { name: "a", ownerReferences: new Array(100_001).fill({}) } };
  const binary = encodeProtobuf(builtinSchema(), { group: "", version: "v1", kind: "ConfigMap" }, owned);
  const responses = [
    await admin.post(DRY, mapOf(100_001)),
    await admin.post(DRY, JSON.stringify(owned), YAML),
    await admin.post(DRY, binary, { "content-type": "application/vnd.kubernetes.protobuf" }),
  ];
  for (const { status, json } of responses) {
    t.is(status, 413);
    t.regex(json.message, /more than 100000 objects: split it/);
  }
});
