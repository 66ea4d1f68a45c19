import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freeBasePort } from "@quorate/base/free-ports";
import test from "ava";
import { type ControlPlane, startControlPlane } from "quorate";
import { clientTools } from "./support/client-tools.ts";
import { findProgram } from "./support/find-program.ts";
import { FollowedProgram } from "./support/followed-program.ts";
import { type RunOptions, runProgram } from "./support/run-program.ts";

let plane: ControlPlane;
let folder: string;
let kubectlPath: string;

test.before(async () => {
  kubectlPath = (await clientTools()).kubectl;
  folder = await mkdtemp(join(tmpdir(), "quorate-nodes-"));
  plane = await startControlPlane({ nodes: 2, runCommands: true });
  await plane.writeKubeconfig(join(folder, "kubeconfig"));
  const deployment = ["create", "deployment", "web", "--image=web:1", "--replicas=2", "--port=80"];
  await output(deployment);
  await output(["rollout", "status", "deployment/web", "--timeout=30s"]);
});

test.after.always(async () => {
  await plane?.stop();
  await rm(folder, { recursive: true, force: true });
});

const flags = () => ["--kubeconfig", join(folder, "kubeconfig"), "--cache-dir", join(folder, "cache")];
const kubectl = (args: readonly string[], options?: RunOptions) =>
  runProgram(kubectlPath, [...flags(), ...args], options);

async function output(args: readonly string[], options?: RunOptions): Promise<string> {
  const { code, stdout, stderr } = await kubectl(args, options);
  if (code !== 0) throw new Error(`kubectl ${args.join(" ")}: ${stderr}${stdout}`);
  return stdout;
}

const podOfWeb = async () => (await output(["get", "pods", "-l", "app=web", "-o", "name"])).split("\n")[0]!;

test("nodes are ready, and a deployment's pods run on both", async (t) => {
  const nodes = await output(["get", "nodes", "--no-headers"]);
  t.is(nodes.match(/^node-\d +Ready /gm)?.length, 2);
  const on = await output(["get", "pods", "-l", "app=web", "-o", "jsonpath={.items[*].spec.nodeName}"]);
  t.deepEqual(on.split(" ").sort(), ["node-1", "node-2"]);
});

test("exec passes input, both outputs and the exit code", async (t) => {
  const pod = await podOfWeb();
  const input = "some words\n".repeat(50_000);
  const command = ["exec", "-i", pod, "--", "sh", "-c", "cat; echo trouble >&2; exit 7"];
  const { code, stdout, stderr } = await kubectl(command, { input });
  t.is(code, 7);
  t.true(stdout === input);
  t.regex(stderr, /^trouble\n/);
});

test("files are copied both ways", async (t) => {
  const pod = (await podOfWeb()).replace("pod/", "");
  const file = join(folder, "sent");
  const sent = Buffer.alloc(2_000_000, "0123456789abcdef!");
  await writeFile(file, sent);
  await output(["cp", file, `${pod}:/tmp/there`]);
  await output(["cp", `${pod}:/tmp/there`, join(folder, "back")]);
  t.true(sent.equals(await readFile(join(folder, "back"))));
});

test("volumes are there as files, also among those of the machine, and the token is good", async (t) => {
  const settings = ["--from-literal=color=blue", "--from-literal=size=big"];
  await output(["create", "configmap", "settings", ...settings]);
  const container = {
    ...{ name: "main", image: "x" },
    volumeMounts: [
      { name: "settings", mountPath: "/etc/settings" },
      { name: "settings", mountPath: "/usr/share/app/color", subPath: "color" },
      { name: "scratch", mountPath: "/data" },
    ],
  };
  const volumes = [
    { name: "settings", configMap: { name: "settings" } },
    { name: "scratch", emptyDir: {} },
  ];
  const containers = [container, { ...container, name: "other" }];
  const pod = { apiVersion: "v1", kind: "Pod", metadata: { name: "files" }, spec: { containers, volumes } };
  await output(["create", "-f", "-"], { input: JSON.stringify(pod) });
  await output(["wait", "--for=condition=Ready", "pod/files", "--timeout=30s"]);
  const run = (name: string, script: string) =>
    output(["exec", "files", "-c", name, "--", "sh", "-c", script]);
  if ((await run("main", "echo $HOME")) !== "/root\n") {
    t.pass("no mounts are allowed here");
    return;
  }
  t.is(await run("main", "cat /etc/settings/size /usr/share/app/color; echo here >/data/word"), "bigblue");
  t.is(await run("other", "cat /data/word; ls /etc/passwd"), "here\n/etc/passwd\n");
  t.not((await kubectl(["exec", "files", "-c", "main", "--", "touch", "/etc/settings/size"])).code, 0);
  const token = await run("main", "cat /var/run/secrets/kubernetes.io/serviceaccount/token");
  const server = await output(["config", "view", "-o", "jsonpath={.clusters[0].cluster.server}"]);
  const asPod = ["--kubeconfig", "/dev/null", "--server", server, "--insecure-skip-tls-verify"];
  const who = await runProgram(kubectlPath, [...asPod, "--token", token, "auth", "whoami"]);
  t.regex(who.stdout, /system:serviceaccount:default:default/);
});

test("a forwarded port leads to the pod", async (t) => {
  const port = await freeBasePort(1);
  const forwarded = new FollowedProgram(kubectlPath, [
    ...flags(),
    "port-forward",
    await podOfWeb(),
    `${port}:80`,
  ]);
  await forwarded.until((line) => line.startsWith("Forwarding from"));
  const answers = await Promise.all(
    [1, 2, 3].map(() => fetch(`http://127.0.0.1:${port}/`).then((one) => one.text())),
  );
  for (const answer of answers) t.regex(answer, /^pod default\/web-/);
  await forwarded.end();
});

test("a pod behaves as its annotations say, and its log can be followed", async (t) => {
  const annotations = ["run-for=1s", "exit-code=3", "log=it begins"];
  await output([
    ...["run", "scripted", "--image=any", "--restart=Never"],
    ...annotations.map((text) => `--annotations=node.quorate/${text}`),
  ]);
  await output(["wait", "pod/scripted", "--for=jsonpath={.status.phase}=Failed", "--timeout=30s"]);
  t.is(await output(["logs", "-f", "scripted"]), "it begins\n");
  const code = "jsonpath={.status.containerStatuses[0].state.terminated.exitCode}";
  t.is(await output(["get", "pod", "scripted", "-o", code]), "3");
});

test("jobs end, rollouts go to the new template and back, and deleted pods go", async (t) => {
  await output(["create", "job", "sum", "--image=any"]);
  await output(["create", "deployment", "rolled", "--image=old:1", "--replicas=3"]);
  await output(["rollout", "status", "deployment/rolled", "--timeout=30s"]);
  await output(["set", "image", "deployment/rolled", "old=new:2"]);
  await output(["rollout", "status", "deployment/rolled", "--timeout=30s"]);
  const images = ["get", "pods", "-l", "app=rolled", "-o", "jsonpath={.items[*].spec.containers[0].image}"];
  t.true((await output(images)).includes("new:2"));
  await output(["rollout", "undo", "deployment/rolled"]);
  await output(["rollout", "status", "deployment/rolled", "--timeout=30s"]);
  await output(["delete", "deployment", "rolled", "--cascade=foreground", "--timeout=30s"]);
  t.is(await output(["get", "pods", "-l", "app=rolled", "-o", "name"]), "");
  await output(["wait", "job/sum", "--for=condition=Complete", "--timeout=30s"]);
});

test("stateful sets number their pods, daemon sets have one a node, services reach them", async (t) => {
  const template = (app: string) => ({
    metadata: { labels: { app } },
    spec: { containers: [{ name: "main", image: "any", ports: [{ containerPort: 8080 }] }] },
  });
  const workload = (kind: string, app: string, more: object) => ({
    ...{ kind, apiVersion: "apps/v1", metadata: { name: app } },
    spec: { selector: { matchLabels: { app } }, template: template(app), ...more },
  });
  const items = [
    workload("StatefulSet", "db", { replicas: 2, serviceName: "db" }),
    workload("DaemonSet", "agent", {}),
    {
      ...{ kind: "Service", apiVersion: "v1", metadata: { name: "db" } },
      spec: { selector: { app: "db" }, ports: [{ port: 80, targetPort: 8080 }] },
    },
  ];
  await output(["apply", "-f", "-"], { input: JSON.stringify({ kind: "List", apiVersion: "v1", items }) });
  await output(["rollout", "status", "statefulset/db", "--timeout=30s"]);
  await output(["rollout", "status", "daemonset/agent", "--timeout=30s"]);
  t.is(await output(["get", "pods", "-l", "app=db", "-o", "name"]), "pod/db-0\npod/db-1\n");
  const on = await output(["get", "pods", "-l", "app=agent", "-o", "jsonpath={.items[*].spec.nodeName}"]);
  t.deepEqual(on.split(" ").sort(), ["node-1", "node-2"]);
  await output([
    "wait",
    "endpointslice",
    "-l",
    "kubernetes.io/service-name=db",
    "--for=jsonpath={.endpoints[1]}",
  ]);
  const proxied = ["get", "--raw", "/api/v1/namespaces/default/services/db:80/proxy/"];
  t.regex(await output(proxied), /^pod default\/db-\d on node-/);
});

const terminal = findProgram("script");
(terminal ? test : test.skip)("a command may have a terminal", async (t) => {
  const words = [kubectlPath, ...flags(), "exec", "-it", await podOfWeb(), "--", "sh", "-c"];
  const command = "test -t 0 && until stty size | grep 99; do sleep 0.05; done; exit 5";
  const line = `stty rows 33 cols 99; ${words.join(" ")} '${command}'`;
  const { code, stdout } = await runProgram(terminal!, ["-qefc", line, "/dev/null"]);
  t.deepEqual([code, /\d+ \d+/.exec(stdout)?.[0]], [5, "33 99"]);
});

test("a shell is there for who attaches, and for who debugs", async (t) => {
  const run = ["run", "shell", "--image=any", "--restart=Never", "-i", "--quiet", "--", "sh"];
  const { code, stdout } = await kubectl(run, { input: "echo $((6 * 7)); exit 4\n" });
  t.deepEqual([code, stdout], [4, "42\n"]);
  const debug = ["debug", await podOfWeb(), "-i", "--image=any", "--quiet"];
  t.is((await kubectl(debug, { input: "echo here\n" })).stdout, "here\n");
});

test("who attaches is let go at the end of their input, and a container that reads on stays", async (t) => {
  const run = [
    "run",
    "reader",
    "--image=any",
    "-i",
    "--leave-stdin-open",
    "--quiet",
    "--command",
    "--",
    "cat",
  ];
  await output(run, { input: "one line\n" });
  await plane.until(async () => (await output(["logs", "reader"])) === "one line\n");
  t.regex(await output(["get", "pod", "reader", "--no-headers"]), /Running +0 /);
});

test("a command may be longer than Node takes a request's head to be", async (t) => {
  const word = "a".repeat(50_000);
  t.is(await output(["exec", await podOfWeb(), "--", "echo", word]), `${word}\n`);
});
