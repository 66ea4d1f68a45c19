import { builtinSchema } from "@quorate/kinds";
import { type JsonObject, runSteps } from "@quorate/object";
import test from "ava";
import { loadDescriptions } from "../src/descriptions.ts";
import { OpenApiV2Writer, openApiV2Document } from "../src/openapi-v2.ts";
import { V2_PROTOBUF } from "../src/openapi-v2-protobuf.ts";
import { fieldsOf, first } from "./support/protobuf-fields.ts";

const descriptions = await loadDescriptions();
const document = openApiV2Document(builtinSchema(), descriptions);
const root = fieldsOf(runSteps(new OpenApiV2Writer(builtinSchema(), V2_PROTOBUF).write(descriptions)));

test("the protobuf document has every path, CRD and parameter of the JSON one, in its order", (t) => {
  t.is(root.get(1)![0]!.toString(), "2.0");
  const names = (section: Buffer, number: number) =>
    fieldsOf(section)
      .get(number)!
      .map((entry) => first(entry, 1).toString());
  t.deepEqual(names(root.get(8)![0]!, 2), Object.keys(document["paths"] as JsonObject));
  t.deepEqual(names(root.get(9)![0]!, 1), Object.keys(document["definitions"] as JsonObject));
  t.deepEqual(names(root.get(10)![0]!, 1), Object.keys(document["parameters"] as JsonObject));
});

test("a CRD keeps its kinds, fields, references and required fields", (t) => {
  const name = "io.k8s.api.core.v1.PodList";
  const crd = (document["definitions"] as JsonObject)[name] as JsonObject;
  const entry = fieldsOf(root.get(9)![0]!)
    .get(1)!
    .find((one) => first(one, 1).toString() === name)!;
  const schema = fieldsOf(first(entry, 2));
  t.is(schema.get(4)![0]!.toString(), crd["description"] as string);
  t.deepEqual(
    schema.get(19)!.map((field) => field.toString()),
    crd["required"],
  );
  t.is(first(schema.get(22)![0]!, 1).toString(), "object");
  const extension = schema.get(31)![0]!;
  t.is(first(extension, 1).toString(), "x-kubernetes-group-version-kind");
  t.deepEqual(JSON.parse(first(extension, 2, 2).toString()), crd["x-kubernetes-group-version-kind"]);
  const items = fieldsOf(schema.get(25)![0]!)
    .get(1)!
    .find((field) => first(field, 1).toString() === "items")!;
  t.is(first(items, 2, 23, 1, 1).toString(), "#/definitions/io.k8s.api.core.v1.Pod");
});
