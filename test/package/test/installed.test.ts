import { mkdir, readFile, symlink } from "node:fs/promises";
import { join } from "node:path";
import test from "ava";
import { compile } from "./support/compile.ts";
import { installPackage, type Project, ROOT } from "./support/installed-package.ts";

let project: Project;

test.before(async () => {
  project = await installPackage();
  const runners = join(project.folder, "examples", "node_modules");
  await mkdir(runners, { recursive: true });
  for (const name of ["ava", "vitest"])
    await symlink(join(ROOT, "node_modules", name), join(runners, name), "junction");
});

test.after.always(() => project?.remove());

/** The README's example of the testing API, as it stands there. */
async function readExample(): Promise<string> {
  const readme = await readFile(join(ROOT, "README.md"), "utf8");
  const [, code] = /```ts\n(import \{ startControlPlane \}[^`]+)```/.exec(readme) ?? [];
  if (!code) throw new Error("README.md has no example of startControlPlane");
  return code;
}

test("the README's example runs as a module, typed or not", async (t) => {
  const code = `${await readExample()}\nconsole.log(plane.url, jane.certificate.split("\\n")[0]);`;
  for (const file of ["example.mjs", "example.ts"]) {
    await project.write(file, code);
    t.regex(await project.node("--disable-warning=MODULE_TYPELESS_PACKAGE_JSON", file), /^https:\/\/127/);
  }
  t.regex(await readFile(join(project.folder, "kubeconfig"), "utf8"), /^current-context: /m);
});

const NODE_TEST = { args: ["--test", "--test-reporter=tap"], passed: /^# pass 1$/m };
const IN_JSON = /"numPassedTests":1,/;
const binOf = (runner: string, file: string) => join(ROOT, "node_modules", runner, file);
const EXAMPLES = {
  "operator.test.mjs": NODE_TEST,
  "node.test.mjs": NODE_TEST,
  "ava.test.mjs": {
    args: [binOf("ava", "entrypoints/cli.js"), "--tap", "--timeout=3m"],
    passed: /^# pass 1$/m,
  },
  "vitest.test.mjs": {
    args: [binOf("vitest", "vitest.mjs"), "run", "--reporter=tap-flat", "--testTimeout=0", "--hookTimeout=0"],
    passed: /^ok 1 /m,
  },
  "jest.test.js": {
    args: [binOf("jest", "bin/jest.js"), "--json", "--testTimeout=180000", "--cacheDirectory=cache"],
    passed: IN_JSON,
  },
};

for (const [file, { args, passed }] of Object.entries(EXAMPLES)) {
  test(`the example ${file} passes with its runner, as the docs have it`, async (t) => {
    const pages = await Promise.all(
      ["README.md", "docs/testing.md"].map((page) => readFile(join(ROOT, page))),
    );
    const [, code] = new RegExp(`\n// ${file}\n([^\`]+)`).exec(pages.join("")) ?? [];
    await project.write(join("examples", file), code!);
    t.regex(await project.node(...args, `examples/${file}`), passed);
  });
}

test("require gives the same as import", async (t) => {
  await project.write(
    "both.cjs",
    `const required = require("quorate");
     import("quorate").then((imported) => {
       const names = ["ApiError", "LocalCluster", "PlaneClient", "startControlPlane", "startReplica"];
       console.log(names.every((name) => required[name] && required[name] === imported[name]));
     });`,
  );
  t.is(await project.node("both.cjs"), "true\n");
});

test("members, their replicas and API workers start from the bundle", async (t) => {
  await project.write(
    "cluster.mjs",
    `import { createServer } from "node:net";
     import { LocalCluster } from "quorate";
     // Two ports that are free together, for the member's API and its peers.
     const basePort = await new Promise((done) => {
       const probe = createServer().listen(0, "127.0.0.1", () => {
         const { port } = probe.address();
         probe.close(() => done(port));
       });
     });
     const cluster = await LocalCluster.prepare({
       dataDirectory: "data", members: 1, basePort, serveArgs: ["--api-workers=2"],
     });
     cluster.start();
     await cluster.untilReady();
     console.log(cluster.members[0].state);
     await cluster.stop();`,
  );
  t.is(await project.node("cluster.mjs"), "ready\n");
});

test("the command is there, and npm finds nothing missing", async (t) => {
  const command = join("node_modules", "quorate", "bin", "quorate.cjs");
  t.regex(await project.node(command, "--version"), /^quorate \d+\.\d+\.\d+\n/);
  t.regex(await project.npm("ls"), /quorate@\d/);
});

const TYPED_PROGRAM = `
import { type ControlPlane, LocalCluster, type RunningReplica, startControlPlane } from "quorate";
export async function use(replica: RunningReplica): Promise<string> {
  const plane: ControlPlane = await startControlPlane({ port: 0 });
  const cluster = await LocalCluster.prepare({ dataDirectory: "data" });
  cluster.on("died", (member, how, restartMs) => [member.length, how.length, restartMs?.toFixed()]);
  // @ts-expect-error: the types are there, and not any
  cluster.on("gone", () => {});
  await replica.kv.range({ key: new Uint8Array(1) });
  return plane.url;
}
`;

test("its types hold under --strict, without Node's types and with them", async (t) => {
  for (const extension of ["ts", "mts", "cts"]) await project.write(`typed.${extension}`, TYPED_PROGRAM);
  for (const module of ["node16", "nodenext", "preserve"]) {
    t.is(await compile(project, { module, files: ["typed.ts", "typed.mts", "typed.cts"] }), "");
  }
  await project.write(
    "with-node.mts",
    `import { EventEmitter, once } from "node:events";
     import type { LocalCluster } from "quorate";
     export const next = (cluster: LocalCluster) => once(cluster, "ready");
     export const emitter = (cluster: LocalCluster): Pick<EventEmitter, "on" | "off"> => cluster;`,
  );
  t.is(await compile(project, { module: "nodenext", files: ["with-node.mts"], types: ["node"] }), "");
});
