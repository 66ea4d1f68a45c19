/** ConfigMaps, Secrets and ServiceAccounts, and on them the rules of all metadata. */
import { cases, long } from "../../src/cases.ts";

export default cases({}, (c) => {
  const map = c.kind({ apiVersion: "v1", kind: "ConfigMap", data: { a: "b" } });
  map.create("invalid keys", { data: { "a b": "", ".": "", c: "" }, binaryData: { c: "", "..a": "YQ==" } });
  map.create("at the limit", { data: { a: long(1024 * 1024 - 1) }, binaryData: { b: "YQ==" } }, { only: ["binaryData"] });
  map.create("too large", { data: { a: long(1024 * 1024) }, binaryData: { b: "YQ==" } });
  const frozen = map.with({ immutable: true });
  frozen.update("immutable changes", { immutable: false, "data.a": "c", binaryData: { b: "YQ==" } });
  frozen.update("immutable gets a label", { "metadata.labels.a": "b" });
  map.table("keys", { binaryData: { b: "YQ==" } });
  map.list("fieldSelector=data=a");
  map.each("metadata.finalizers", [["cleanup"], ["kubernetes", "a.b/c"], ["a b"], ["orphan", "foregroundDeletion"]]);
  for (const changes of [{ finalizers: ["cleanup"] }, { deletionTimestamp: "2020-01-01T00:00:00Z" }, { deletionGracePeriodSeconds: 1 }, { generateName: "A_" }, { generateName: "a/" }, { generation: 5 }, { creationTimestamp: "2020-01-01T00:00:00Z" }]) map.at("metadata").update("", changes);
  c.kind({ apiVersion: "coordination.k8s.io/v1", kind: "Lease" }).create("a Lease takes any finalizer", { "metadata.finalizers": ["cleanup"] });

  const secret = c.kind({ apiVersion: "v1", kind: "Secret" });
  const type = (name: string) => secret.with({ type: `kubernetes.io/${name}` });
  secret.create("stringData wins", { data: { a: "YQ==", b: "YQ==" }, stringData: { a: "b" } });
  secret.create("invalid key, too large", { stringData: { "a b": long(1024 * 1024 + 1) } });
  secret.each("type", ["a.b/c", ...["service-account-token", "dockercfg", "dockerconfigjson", "basic-auth", "ssh-auth", "tls"].map((name) => `kubernetes.io/${name}`)]);
  type("service-account-token").create("token", { "metadata.annotations[kubernetes.io/service-account.name]": "default" });
  type("dockercfg").each("stringData[.dockercfg]", ["{}", "", "x"]);
  type("dockerconfigjson").each("stringData[.dockerconfigjson]", ['{"auths":{"é":{}}}', "null", "[]", '"a"', "1", "true", "{} x"]);
  type("basic-auth").create("password alone", { "stringData.password": "" });
  type("ssh-auth").each("stringData[ssh-privatekey]", ["", "a"]);
  type("tls").create("no key pair", { stringData: { "tls.crt": "", "tls.key": "" } });
  secret.update("type changes", { type: "a" });
  secret.update("immutable changes", { immutable: undefined, "stringData.a": "c" }, { from: { immutable: true, "stringData.a": "b" } });
  secret.update("immutable stays", { "stringData.a": "b" }, { from: { immutable: true, "stringData.a": "b" } });
  secret.table("keys", { "stringData.a": "b" });
  for (const selector of ["type=Opaque", "data=a"]) secret.list(`fieldSelector=${selector}`);

  const account = c.kind({ apiVersion: "v1", kind: "ServiceAccount" });
  const mountable = { "metadata.annotations[kubernetes.io/enforce-mountable-secrets]": "true" };
  const secrets = [{ name: "a", kind: "Secret", namespace: "b", uid: "00000000-a" }, { kind: "Secret" }];
  account.create("references keep their name", { secrets, ...mountable });
  account.update("references keep their name", { secrets, ...mountable });
  account.update("annotation was there", { automountServiceAccountToken: false }, { from: mountable });
  account.table("account");
});
