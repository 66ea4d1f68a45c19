/** The bytes of a RawExtension survive every way into the store and out of it. */

import { builtinSchema } from "@quorate/kinds";
import { RAW_EXTENSION_PATHS } from "@quorate/object";
import { type ValueTable, wrapProtobuf } from "@quorate/schema";
import type { ExecutionContext } from "ava";
import { type ServerContext, testWithServer } from "./support/with-server.ts";

const test = testWithServer();
const REVISIONS = "/apis/apps/v1/namespaces/default/controllerrevisions";
const PROTOBUF = "application/vnd.kubernetes.protobuf";
const GO = String.raw`{"10":1,"9":["a \u0026\u0026 b \u003e c\u2028"]}`;
const ODD = '{ "z" : 1.50,\r\n\t"a": ["&,]}\\"", 12345678901234567890],"\\u0062":{} }';

const field = (number: number, value: string | Buffer) =>
  Buffer.concat([Buffer.from([(number << 3) | 2, Buffer.byteLength(value)]), Buffer.from(value)]);

function postProtobuf(t: ExecutionContext<ServerContext>, metadata: Buffer, raw: string) {
  const message = Buffer.concat([field(1, metadata), field(2, field(1, raw)), Buffer.from([0x18, 1])]);
  const body = wrapProtobuf({ group: "apps", version: "v1", kind: "ControllerRevision" }, message);
  return t.context.admin.post(REVISIONS, body, { "content-type": PROTOBUF });
}

async function holds(t: ExecutionContext<ServerContext>, path: string, raw: string): Promise<void> {
  const { bytes } = await t.context.admin.get(path, { accept: PROTOBUF });
  t.true(bytes.includes(field(1, raw)), bytes.toString());
}

for (const [name, raw] of Object.entries({ go: GO, odd: ODD, padded: " {}\n" })) {
  test(`${name} bytes in protobuf outlast a generated name, patches, an update and a deletion`, async (t) => {
    const { admin } = t.context;
    const { json } = await postProtobuf(t, field(2, `${name}-`), raw);
    const path = `${REVISIONS}/${json.metadata.name}`;
    await holds(t, path, raw);
    await admin.patch(path, "strategic-merge", { metadata: { finalizers: ["example.com/hold"] } });
    const patched = await admin.patch(path, "json", [{ op: "replace", path: "/revision", value: 2 }]);
    t.false(patched.bytes.subarray(0, -1).includes("\n"));
    t.is((await admin.put(path, { ...patched.json, revision: 3 })).status, 200);
    t.is((await admin.delete(path)).status, 200);
    await holds(t, path, raw);
    await holds(t, REVISIONS, raw);
  });
}

test("bytes in JSON are kept, in lists of a kind too", async (t) => {
  const { admin } = t.context;
  const config = [GO, ODD].map((raw) => `{"opaque": {"parameters": ${raw} , "driver": "example.com"}}`);
  const classes = "/apis/resource.k8s.io/v1/deviceclasses";
  const body = Buffer.from(`{"metadata": {"name": "a"}, "spec": {"config": [${config.join()}]}}`);
  t.is((await admin.post(classes, body)).status, 201);
  await holds(t, `${classes}/a`, GO);
  await holds(t, `${classes}/a`, ODD);
  t.true((await admin.get(`${classes}/a`)).bytes.includes(GO));
});

test("what is applied is stored as Go writes it", async (t) => {
  const metadata = { name: "applied" };
  const object = {
    apiVersion: "apps/v1",
    kind: "ControllerRevision",
    metadata,
    revision: 1,
    data: JSON.parse(GO),
  };
  const headers = { "content-type": "application/apply-patch+yaml" };
  await t.context.admin.request("PATCH", `${REVISIONS}/applied?fieldManager=m`, object, headers);
  await holds(t, `${REVISIONS}/applied`, GO);
});

test("every RawExtension of a stored kind is listed", (t) => {
  const schema = builtinSchema();
  const pathsIn = (value: ValueTable, above: readonly string[]): string[][] => {
    if (value.ref?.endsWith(".RawExtension")) return [[]];
    if (value.elem) return pathsIn(value.elem, above).map((path) => ["[]", ...path]);
    if (value.type !== "struct" || above.includes(value.ref!)) return [];
    return schema
      .resolve(value.ref!)
      .fields.flatMap(({ name, value: inner }) =>
        pathsIn(inner, [...above, value.ref!]).map((path) => [name, ...path]),
      );
  };
  const found = new Map<string, string[][]>();
  for (const resource of [...schema.resources()].filter(({ verbs }) => verbs.includes("watch"))) {
    const paths = pathsIn({ type: "struct", ref: schema.typeOf(resource).name } as ValueTable, []);
    if (paths.length > 0) found.set(`${resource.group}/${resource.kind}`, paths.sort());
  }
  t.deepEqual(Object.fromEntries(found), Object.fromEntries(RAW_EXTENSION_PATHS) as object);
});
