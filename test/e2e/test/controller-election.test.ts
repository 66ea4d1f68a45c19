/** Which of the API servers on an external store may run the controllers. */
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { freeBasePort } from "@quorate/base/free-ports";
import test from "ava";
import { FollowedProgram } from "./support/followed-program.ts";
import { quorate, StoreCluster } from "./support/store-cluster.ts";

test("a member that still waits for its KMS plugin is no candidate", async (t) => {
  const store = await StoreCluster.start(quorate("store"), 1);
  t.teardown(() => store.close());
  const kms = { apiVersion: "v2", name: "vault", endpoint: `unix://${store.folder}/none`, timeout: "1s" };
  const configuration = {
    apiVersion: "apiserver.config.k8s.io/v1",
    kind: "EncryptionConfiguration",
    resources: [{ resources: ["secrets"], providers: [{ kms }] }],
  };
  const file = join(store.folder, "encryption.json");
  await writeFile(file, JSON.stringify(configuration));
  const [program, ...args] = quorate(
    "serve",
    `--data-dir=${join(store.folder, "member")}`,
    `--secure-port=${await freeBasePort(1)}`,
    "--bind-address=127.0.0.1",
    `--etcd-servers=${store.urls.join()}`,
    `--encryption-provider-config=${file}`,
  );
  const member = new FollowedProgram(program, args);
  t.teardown(() => member.end());
  const isElected = (line: string) => line.includes('"msg":"runs the controllers"');
  const first = await member.until((line) => isElected(line) || line.includes("KMS provider vault fails"));
  t.false(isElected(first));
  // No Secret is stored, so it goes on without the plugin.
  await member.until(isElected);
});
