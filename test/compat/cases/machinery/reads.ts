/** Selectors, list options, pages, media types, and tables of the kinds that clients don't create. */
import { cases, long } from "../../src/cases.ts";

export default cases({}, (c) => {
  const labelSets = [{}, { a: "1" }, { a: "2", b: "" }, { a: "x", "a.b/c": "in" }];
  for (const [index, labels] of labelSets.entries()) c.given({ apiVersion: "v1", kind: "ConfigMap", metadata: { name: `m${index}`, labels } });
  const maps = "/api/v1/namespaces/{ns}/configmaps";
  const names = { only: ["items[*].metadata.name", "metadata"] };
  const labelSelectors = ["", " ", "a", "!a", "! a", "a=1", "a==1", "a = 1", "a!=1", "a=", "b=", "b!=", "a=1,b", "a,", ",a", "a in (1,2)", "a in(1)", "a notin (1)", "a in ()", "b in (,)", "b in (1,)", "a in (1,,2)", "a in (1 2)", "a in (1", "a in 1", "a in", "a>1", "a<2", "a>x", "a>", "a>-1", "a>=1", "a=1=2", "!a=1", "a b", "=1", "a.b/c=in", "a.b/c in (in,notin)", "in in (in)", "a/b/c", "-a", "a=-", `a=${long(64)}`, "a=é", "(a)", "a===1", "a!"];
  for (const selector of labelSelectors) c.request(`labels ${selector}`, `GET ${maps}?labelSelector=${encodeURIComponent(selector)}`, undefined, names);
  const fieldSelectors = ["metadata.name=m1", "metadata.name==m1", "metadata.name!=m1", "metadata.name=", "metadata.name = m1", "metadata.name=m1,metadata.name=m2", "metadata.name=m1,", ",", "metadata.name", "=a", "metadata.name=a\\,b", "metadata.name=a\\b", "metadata.name=a\\", "metadata.name=a=b", "metadata.name=a/b", "metadata.name=..", "metadata.namespace=other", "metadata.namespace!=other", "metadata.uid=a", "data.a=1", "metadata.name in (m1)"];
  for (const selector of fieldSelectors) c.request(`fields ${selector}`, `GET ${maps}?fieldSelector=${encodeURIComponent(selector)}`, undefined, names);
  c.request("the first page", `GET ${maps}?limit=3`, undefined, { ...names, id: "page" });
  const queries = ["limit=3&continue={{page:metadata.continue}}", "continue={{page:metadata.continue}}&resourceVersion=1", "continue={{page:metadata.continue}}&resourceVersion=0", "continue={{page:metadata.continue}}&resourceVersion=0&resourceVersionMatch=NotOlderThan", "continue=x", "continue=e30", "limit=4", "limit=0", "limit=-1", "limit=x", "limit=", "limit=1&limit=2", "limit=1&labelSelector=a", "limit=1&resourceVersion=0", "resourceVersion=x", "resourceVersion=-1", "resourceVersionMatch=Exact", "resourceVersionMatch=Exact&resourceVersion=0", "resourceVersionMatch=Other&resourceVersion=1", "resourceVersionMatch=Exact&resourceVersion={{page:metadata.resourceVersion}}", "resourceVersionMatch=NotOlderThan&resourceVersion=1", "sendInitialEvents=true", "watch=false", "watch=0", "watch=1&sendInitialEvents=true", "watch=1&resourceVersionMatch=NotOlderThan", "timeoutSeconds=x", "timeout=x", "allowWatchBookmarks=true", "other=1"];
  for (const query of queries) c.request(query, `GET ${maps}?${query}`, undefined, names);
  for (const query of ["resourceVersion=0", "resourceVersion=x", "export=true", "labelSelector=!", "pretty=true", "watch=false"]) c.request(`get with ${query}`, `GET ${maps}/m1?${query}`);
  const as = (kind: string, version = "v1", type = "application/json") => `${type};as=${kind};v=${version};g=meta.k8s.io`;
  const protobuf = "application/vnd.kubernetes.protobuf";
  const accepts = ["*/*", "application/*", "text/plain", "text/plain, application/json;q=0.1", "application/cbor", protobuf, as("Table"), as("Table", "v1beta1"), as("Table", "v2"), as("Table", "v1", protobuf), `${as("Other")}, application/json`, as("PartialObjectMetadata"), as("PartialObjectMetadataList"), as("PartialObjectMetadata", "v1", protobuf), as("PartialObjectMetadataList", "v1", protobuf), "application/json;stream=watch"];
  for (const accept of accepts) for (const path of ["/m1", "?limit=1"]) c.request(`${path} as ${accept}`, `GET ${maps}${path}`, undefined, { accept });
  for (const include of ["None", "Object", "Metadata", "Other"]) c.request(`a table with ${include}`, `GET ${maps}/m1?includeObject=${include}`, undefined, { accept: as("Table") });
  c.request("an empty table", `GET ${maps}?labelSelector=z`, undefined, { accept: as("Table") });
  c.request("an empty list", `GET ${maps}?labelSelector=z`);
  c.request("an error as protobuf", `GET ${maps}/none`, undefined, { protobuf: true });
  for (const path of ["/api/v1/namespaces/none/configmaps", "/api/v1/namespaces/A_/configmaps", `${maps}/a%25b`, `${maps}/m1/`, `${maps}/m1/status`, "/api/v1/configmaps/m1", "/api/v1/namespaces/{ns}/nodes", "/api/v1/others", "/api/v1/namespaces/{ns}/bindings", "/apis/authentication.k8s.io/v1/tokenreviews"]) c.request(path, `GET ${path}`);
  const columns = { accept: as("Table"), only: ["columnDefinitions[*].name", "columnDefinitions[*].type", "columnDefinitions[*].priority"] };
  c.request("a table of namespaces", "GET /api/v1/namespaces/{ns}", undefined, { accept: as("Table") });
  for (const path of ["apiregistration.k8s.io/v1/apiservices/v1.apps", "flowcontrol.apiserver.k8s.io/v1/flowschemas/catch-all", "flowcontrol.apiserver.k8s.io/v1/prioritylevelconfigurations/workload-low", "scheduling.k8s.io/v1/priorityclasses/system-node-critical", "networking.k8s.io/v1/servicecidrs/kubernetes"]) {
    c.request(`a table of ${path}`, `GET /apis/${path}`, undefined, { ...columns, only: [...columns.only, "rows[0].cells[0]", "rows[0].cells[1]"] });
  }
});
