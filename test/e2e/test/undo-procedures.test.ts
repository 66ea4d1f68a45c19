import { cp, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { freeBasePort } from "@quorate/base/free-ports";
import test from "ava";
import { clientTools } from "./support/client-tools.ts";
import { commandsOf, IS_LONG, Terminal } from "./support/procedure.ts";

const CRD = {
  apiVersion: "apiextensions.k8s.io/v1",
  kind: "CustomResourceDefinition",
  metadata: { name: "widgets.example.com" },
  spec: {
    group: "example.com",
    scope: "Namespaced",
    names: { kind: "Widget", plural: "widgets" },
    versions: [{ name: "v1", served: true, storage: true, schema: { openAPIV3Schema: { type: "object" } } }],
  },
};
const keys = [{ name: "a", secret: Buffer.alloc(32, 1).toString("base64") }];
const ENCRYPTION = {
  apiVersion: "apiserver.config.k8s.io/v1",
  kind: "EncryptionConfiguration",
  resources: [{ resources: ["secrets"], providers: [{ aesgcm: { keys } }] }],
};

test("the procedures undo the deletion of a Helm release, and revoke a user's certificates", async (t) => {
  const tools = await clientTools();
  const terminal = await Terminal.open(t);
  const write = (file: string, value: unknown) =>
    writeFile(join(terminal.folder, file), JSON.stringify(value));
  const run = async (line: string) => (await terminal.run(line)).stdout;
  const kubectl = `${tools.kubectl} --kubeconfig .quorate/kubeconfig -n shop`;
  const helm = `${tools.helm} --kubeconfig .quorate/kubeconfig -n shop`;
  await cp(new URL("./fixtures/chart", import.meta.url), join(terminal.folder, "chart"), { recursive: true });
  await write("chart/templates/crd.yaml", CRD);
  await write("keys.json", ENCRYPTION);
  const encrypted = "--encryption-provider-config keys.json";
  const here = `--members 1 --base-port ${await freeBasePort(20)}`;
  const cluster = terminal.start(`quorate cluster --backup-url backups ${here} -- ${encrypted}`);
  await cluster.until((line) => line.includes("Quorate is ready"));
  await run(`${helm} install web chart --create-namespace`);
  const uid = await run(`${kubectl} get deploy/web -o jsonpath={.metadata.uid}`);
  const ownerReferences = [{ apiVersion: "apps/v1", kind: "Deployment", name: "web", uid }];
  await write("w.json", {
    apiVersion: "example.com/v1",
    kind: "Widget",
    metadata: { name: "w", ownerReferences },
  });
  await run(`${kubectl} create -f w.json`);

  await run(`${kubectl} delete namespace/shop crd/widgets.example.com`);
  const [plan, undo] = await commandsOf("operations.md", "Undo a deletion");
  t.regex(await run(plan!), /create deployment\/web\n.*Dry run/s);
  if (IS_LONG) {
    const interrupted = terminal.start(undo!);
    await interrupted.until((line) => line.includes("secret/") && line.endsWith("created"));
    await interrupted.end("SIGKILL");
  }
  await run(undo!);
  t.is(await run(`${kubectl} get widgets -o name`), "widget.example.com/w\n");
  if (IS_LONG) await run(`${helm} upgrade web chart --set greeting=bye,replicas=4`);

  await run(`${helm} uninstall web --wait`);
  const fromBackup = (attempts: number): Promise<string> =>
    run(`quorate undo helm-release/web -n shop --from backups ${encrypted} --yes`).catch((error: Error) => {
      // The backup is about a second behind.
      if (attempts > 1 && error.message.includes("has no deletion")) return fromBackup(attempts - 1);
      throw error;
    });
  await fromBackup(30);
  t.regex(await run(`${helm} list`), new RegExp(`web\\s+shop\\s+${IS_LONG ? 2 : 1}\\s+.*\\sdeployed`));
  t.is(await run(`${kubectl} get widgets -o name`), "widget.example.com/w\n");

  const [list, revoke, add] = await commandsOf("operations.md", "Revoke a user's certificates");
  const whoami = `${tools.kubectl} --kubeconfig jane.kubeconfig auth whoami`;
  await run(add!);
  t.regex(await run(list!), /^jane +dev +[\dA-F]+ .* valid$/m);
  t.regex(await run(revoke!), /Enforced by m1/);
  await t.throwsAsync(run(whoami), { message: /Unauthorized/ });
  if (!IS_LONG) return;
  await run(add!);
  t.regex(await run(whoami), /jane/);
});
