import { type KubernetesObject, objectsIn, stringMapIn } from "@quorate/object";
import test from "ava";
import { SecretTokens } from "../src/service-accounts/secret-tokens.ts";
import { serverContext } from "../src/write-as-server.ts";
import { controlPlane } from "./support/control-plane.ts";

const TYPE = "kubernetes.io/service-account-token";
const NAME = "kubernetes.io/service-account.name";
const account = (name: string, more: object = {}): KubernetesObject => ({
  kind: "ServiceAccount",
  apiVersion: "v1",
  metadata: { name, namespace: "default" },
  ...more,
});
const secret = (name: string, of: string, type = TYPE): KubernetesObject => ({
  kind: "Secret",
  apiVersion: "v1",
  metadata: { name, namespace: "default", annotations: { [NAME]: of } },
  type,
});

test("a secret gets the token of its account, and goes with it", async (t) => {
  const plane = await controlPlane(t);
  const loop = new SecretTokens(plane, {
    rootCertificate: "authority",
    sign: async (token) => JSON.stringify(token),
  });
  loop.start();
  t.teardown(() => loop.stop());
  const robot = await plane.create("", "serviceaccounts", account("robot", { secrets: [{ name: "old" }] }));
  const { uid } = robot.decode().metadata;
  const at = (name: string) => ["", "secrets", "default", name] as const;
  const textsIn = (object: KubernetesObject | undefined) =>
    Object.fromEntries(
      Object.entries(stringMapIn(object, "data")).map(([key, value]) => [
        key,
        Buffer.from(value, "base64").toString(),
      ]),
    );

  await plane.create("", "secrets", secret("robot-token", "robot"));
  const filled = await plane.until(at("robot-token"), (object) => "token" in textsIn(object));
  const { token, ...others } = textsIn(filled);
  t.deepEqual(others, { "ca.crt": "authority", namespace: "default" });
  t.deepEqual(JSON.parse(token!), {
    namespace: "default",
    account: { name: "robot", uid },
    secretName: "robot-token",
  });
  t.is(filled!.metadata.annotations!["kubernetes.io/service-account.uid"], uid);

  const remove = (resource: string, name: string) =>
    plane.store("", resource).delete("default", name, {}, serverContext(plane.clock, "default"));
  await plane.create("", "secrets", secret("old", "robot"));
  await remove("secrets", "old");
  const isForgotten = (object: KubernetesObject | undefined) => objectsIn(object, "secrets").length === 0;
  await plane.until(["", "serviceaccounts", "default", "robot"], isForgotten);

  await plane.create("", "secrets", secret("other", "robot", "Opaque"));
  await plane.create("", "secrets", secret("nobodys", "nobody"));
  await plane.until(at("nobodys"), (object) => object === undefined);
  await remove("serviceaccounts", "robot");
  await plane.until(at("robot-token"), (object) => object === undefined);
  t.truthy(await plane.find(...at("other")), "others' secrets are left alone");
});

test("another controller's CA bundle stays if ours is a guess", async (t) => {
  const plane = await controlPlane(t);
  const logged = Promise.withResolvers<string>();
  const loop = new SecretTokens(
    { ...plane, log: (_level, message) => logged.resolve(message) },
    { rootCertificate: "ours", isRootCaGuessed: true, sign: async () => "token" },
  );
  t.teardown(() => loop.stop());
  const data = {
    "ca.crt": btoa("-----BEGIN CERTIFICATE-----"),
    token: btoa("a"),
    namespace: btoa("default"),
  };
  await plane.create("", "serviceaccounts", account("robot"));
  await plane.create("", "secrets", { ...secret("theirs", "robot"), data });
  loop.start();
  t.regex(await logged.promise, /does not overwrite another CA bundle/);
  await loop.stop();
  t.deepEqual(stringMapIn(await plane.find("", "secrets", "default", "theirs"), "data"), data);
});
