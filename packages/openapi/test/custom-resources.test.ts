import { CompiledCrd } from "@quorate/crd";
import { builtinSchema } from "@quorate/kinds";
import { type JsonObject, type KubernetesObject, runSteps } from "@quorate/object";
import { compareVersions } from "@quorate/schema";
import test from "ava";
import { crdModels } from "../src/crd-models.ts";
import { loadDescriptions } from "../src/descriptions.ts";
import { OpenApiV2Writer } from "../src/openapi-v2.ts";
import { V2_JSON } from "../src/openapi-v2-format.ts";
import { openApiV3Document, openApiV3Paths, openApiV3Text } from "../src/openapi-v3.ts";

/** An established CRD of Widgets whose spec has this schema. */
function widgets(spec: JsonObject): KubernetesObject {
  const openAPIV3Schema = { type: "object", properties: { spec } };
  const names = { plural: "widgets", singular: "widget", kind: "Widget", listKind: "WidgetList" };
  const versions = [{ name: "v1", served: true, storage: true, schema: { openAPIV3Schema } }];
  return {
    kind: "CustomResourceDefinition",
    apiVersion: "apiextensions.k8s.io/v1",
    metadata: { name: "widgets.example.com" },
    spec: { group: "example.com", scope: "Namespaced", names, versions },
    status: { acceptedNames: names },
  };
}

test("a CRD brings its resources into discovery and OpenAPI, and takes them away", async (t) => {
  const schema = builtinSchema();
  const crd = widgets({ type: "object", description: "What it should be." });
  const { resources } = new CompiledCrd(schema, crd, () => crd);
  schema.setCrdResources("widgets.example.com", resources);
  t.is(schema.findResource("example.com", "v1", "widgets")?.kind, "Widget");
  t.deepEqual(
    schema.findGroup("example.com")?.versions.map(({ version }) => version),
    ["v1"],
  );
  const document = openApiV3Document(schema, await loadDescriptions(), "apis/example.com/v1");
  const { schemas } = document!.components as { schemas: Record<string, JsonObject> };
  const { spec, metadata } = schemas["com.example.v1.Widget"]!.properties as Record<string, JsonObject>;
  t.is(spec!.description, "What it should be.");
  t.truthy(metadata);
  t.truthy(schemas["com.example.v1.WidgetList"]);
  t.regex(JSON.stringify(document!.paths), /application\/merge-patch/);
  t.notRegex(JSON.stringify(document!.paths), /application\/strategic/);
  const paths = document!.paths as Record<string, Record<string, JsonObject>>;
  const collection = "/apis/example.com/v1/namespaces/{namespace}/widgets";
  const { get, patch } = paths[`${collection}/{name}`]!;
  t.like(get!.parameters, [{ name: "resourceVersion" }]);
  t.deepEqual(Object.keys(patch!.responses!), ["200", "401"]);
  t.deepEqual(paths[collection]!.delete!.parameters, paths[collection]!.get!.parameters);
  t.is(paths[collection]!.delete!.requestBody, undefined);
  schema.setCrdResources("widgets.example.com", []);
  t.is(schema.findGroup("example.com"), undefined);
});

test("a v2 document reads only the CRDs that changed, and is of those served when it began", async (t) => {
  const [schema, descriptions] = [builtinSchema(), await loadDescriptions()];
  const read: string[] = [];
  const define = (kind: string, description: string) => {
    const crd = widgets({ type: "object", description });
    const plural = `${kind.toLowerCase()}s`;
    Object.assign(crd.spec!.names!, { plural, kind, listKind: `${kind}List` });
    const { resources } = new CompiledCrd(schema, crd, () => {
      read.push(description);
      return crd;
    });
    schema.setCrdResources(`${plural}.example.com`, resources);
  };
  const writer = new OpenApiV2Writer(schema, V2_JSON);
  define("Widget", "kept");
  define("Gadget", "old");
  runSteps(writer.write(descriptions));
  define("Gadget", "new");
  const steps = writer.write(descriptions);
  steps.next();
  define("Gizmo", "late");
  schema.setCrdResources("widgets.example.com", []);
  const { definitions } = JSON.parse(runSteps(steps).toString());
  const described = Object.keys(definitions)
    .filter((name) => /^com\.example.*(?<!List)$/.test(name))
    .map((name) => definitions[name].properties.spec.description);
  t.deepEqual(described, ["new", "kept"]);
  t.deepEqual(read.sort(), ["kept", "new", "old"]);
});

test("a version that is built in is never replaced, others of its group are added", (t) => {
  const schema = builtinSchema();
  const crd = widgets({ type: "object" });
  crd.spec!.group = "networking.k8s.io";
  (crd.spec!.versions as JsonObject[]).push({ name: "v7", served: true, storage: false });
  const { resources } = new CompiledCrd(schema, crd, () => crd);
  schema.setCrdResources("widgets.networking.k8s.io", resources);
  t.is(schema.findResource("networking.k8s.io", "v1", "widgets"), undefined);
  t.truthy(schema.findResource("networking.k8s.io", "v7", "widgets"));
  t.truthy(schema.findResource("networking.k8s.io", "v1", "ingresses"));
});

test("stable versions are preferred, the newest first, odd names last", (t) => {
  const names = ["v1", "v1beta2", "foo", "v10", "v2alpha1", "v2", "bar", "v1beta10"];
  t.deepEqual(names.sort(compareVersions), [
    "v10",
    "v2",
    "v1",
    "v1beta10",
    "v1beta2",
    "v2alpha1",
    "bar",
    "foo",
  ]);
});

test("OpenAPI v3 spells out the two types of x-kubernetes-int-or-string, once", async (t) => {
  const flag = { "x-kubernetes-int-or-string": true };
  const anyOf = [{ type: "integer" }, { type: "string" }];
  const own = [{ pattern: "%$" }, { minimum: 0 }];
  const complete = { direct: { ...flag, anyOf }, nested: { ...flag, allOf: [{ anyOf }] } };
  const properties = { ...complete, bare: flag, narrowed: { ...flag, anyOf: own } };
  const crd = widgets({ type: "object", properties });
  const schema = builtinSchema();
  schema.setCrdResources("widgets.example.com", new CompiledCrd(schema, crd, () => crd).resources);
  const document = openApiV3Document(schema, await loadDescriptions(), "apis/example.com/v1");
  const { schemas } = document!.components as { schemas: Record<string, JsonObject> };
  const { spec } = schemas["com.example.v1.Widget"]!.properties as Record<string, JsonObject>;
  t.deepEqual(spec!.properties, {
    ...complete,
    bare: { ...flag, anyOf },
    narrowed: { ...flag, anyOf: own, allOf: [{ anyOf }] },
  });
});

test("the models of all CRDs are collected once, and again after a change", (t) => {
  const schema = builtinSchema();
  t.is(crdModels(schema).size, 0);
  const crd = widgets({ type: "object" });
  schema.setCrdResources("widgets.example.com", new CompiledCrd(schema, crd, () => crd).resources);
  t.deepEqual([...crdModels(schema).keys()], ["com.example.v1.Widget", "com.example.v1.WidgetList"]);
  t.is(crdModels(schema), crdModels(schema));
  schema.setCrdResources("widgets.example.com", []);
  t.is(crdModels(schema).size, 0);
});

test("only the listed paths have a document", async (t) => {
  const [schema, descriptions] = [builtinSchema(), await loadDescriptions()];
  for (const path of openApiV3Paths(schema)) t.truthy(openApiV3Text(schema, descriptions, path), path);
  for (const path of ["", "api/", "api/v2", "apis/", "apis//v1", "apis/x", "apis/apps/v0", "apis/apps/v1/x"])
    t.is(openApiV3Text(schema, descriptions, path), undefined, path);
});
