import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { cp, mkdir, readdir, readFile, symlink } from "node:fs/promises";
import { dirname, join } from "node:path";
import test from "ava";
import { compile } from "./support/compile.ts";
import { readDocExamples } from "./support/doc-examples.ts";
import { installPackage, type Project, ROOT } from "./support/installed-package.ts";

const DOC_EXAMPLES = await readDocExamples();
let project: Project;

test.before(async () => {
  project = await installPackage();
  const runners = join(project.folder, "examples", "node_modules");
  await mkdir(runners, { recursive: true });
  for (const name of ["ava", "vitest", "@jest", "@kubernetes"])
    await symlink(join(ROOT, "node_modules", name), join(runners, name), "junction");
});

test.after.always(() => project?.remove());

const FILES_OF_EXAMPLES = {
  "config/crd/a.yaml": `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: issuers.example.com }
spec:
  group: example.com
  scope: Cluster
  names: { plural: issuers, kind: Issuer }
  versions: [{ name: v1, served: true, storage: true, schema: { openAPIV3Schema: { type: object } } }]`,
  "fixtures/issuer.yaml": "{ apiVersion: example.com/v1, kind: Issuer, metadata: { name: a } }",
  "config/webhook/a.yaml": `apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata: { name: a }`,
};

// Serial: the other test of types writes the same tsconfig.json.
test.serial("every example of the docs compiles with --strict", async (t) => {
  for (const { file, code } of DOC_EXAMPLES) await project.write(join("examples", file), code);
  const files = DOC_EXAMPLES.map(({ file }) => `examples/${file}`);
  t.is(await compile(project, { module: "nodenext", files, types: ["node"], skipLibCheck: true }), "");
});

test("every example of the docs runs", async (t) => {
  for (const [file, text] of Object.entries(FILES_OF_EXAMPLES)) {
    await mkdir(dirname(join(project.folder, file)), { recursive: true });
    await project.write(file, text);
  }
  const { true: tests = [], false: others = [] } = Object.groupBy(DOC_EXAMPLES, ({ isTest }) => `${isTest}`);
  t.deepEqual(tests.map(({ file }) => file).sort(), Object.keys(EXAMPLES).sort());
  const imports = others.map(({ file }) => `await import("./examples/${file}");\n`);
  await project.write("all.mjs", `${imports.join("")}console.log("done");\nprocess.exit();`);
  t.regex(await project.node("all.mjs"), /done\n$/);
  t.regex(await readFile(join(project.folder, "kubeconfig"), "utf8"), /^current-context: /m);
});

test("a test that forgets stop() is told why it does not end", async (t) => {
  await project.write("forgot.test.cjs", 'require("quorate").startControlPlane();');
  const child = spawn(process.execPath, ["forgot.test.cjs"], { cwd: project.folder });
  t.teardown(() => void child.kill());
  t.regex(String(await once(child.stderr, "data")), /call stop\(\)/);
});

test("nothing has an install script, and LevelDB is there for every platform", async (t) => {
  t.notRegex(await readFile(join(project.folder, "package-lock.json"), "utf8"), /hasInstallScript/);
  const platforms = await readdir(join(project.folder, "node_modules/quorate/dist/prebuilds"));
  for (const one of ["linux-x64", "linux-arm64", "darwin-x64+arm64", "win32-x64"])
    t.true(platforms.includes(one));
});

test("npm pack leaves the prepare script out of the tarball, and puts it back", async (t) => {
  const folder = join(project.folder, "packing");
  const original = await readFile(join(ROOT, "package.json"), "utf8");
  await mkdir(folder);
  await project.write("packing/package.json", original);
  const after = (word: string) => {
    spawnSync(process.execPath, [join(ROOT, "scripts/package/prepare-entry.mjs"), word], { cwd: folder });
    return readFile(join(folder, "package.json"), "utf8");
  };
  t.truthy(JSON.parse(original).scripts.prepare);
  t.is(JSON.parse(await after("hide")).scripts.prepare, undefined);
  t.is(await after("restore"), original);
});

const isAll = process.env["TEST_ALL"] === "1";
const succeeds = (command: string) => spawnSync(command, { shell: true }).status === 0;
const hasPython = succeeds(
  `python3 -c "from importlib.metadata import version as v; v('kubernetes'); v('pytest')"`,
);
const PYTEST = "python3 -m pytest";
/** By folder: the command, and whether it is run. Those that download or compile need TEST_ALL. */
const LANGUAGES: Record<string, readonly [string, boolean]> = {
  go: ["go test ./...", isAll && succeeds("go version")],
  junit: ["mvn -B test", isAll && succeeds("mvn -v")],
  pytest: hasPython
    ? [PYTEST, true]
    : [
        `python3 -m pip install -q -t lib -r requirements.txt && PYTHONPATH=lib ${PYTEST} test_owner.py`,
        isAll && succeeds("python3 -m pip -V"),
      ],
};

for (const [name, [command, isRun]] of Object.entries(LANGUAGES)) {
  (isRun ? test : test.skip)(`examples/${name} passes under test-env`, async (t) => {
    await cp(join(ROOT, "examples", name), join(project.folder, name), { recursive: true });
    const words = ["test-env", "--", "sh", "-c", `cd ${name} && ${command}`];
    const output = await project.node("node_modules/quorate/bin/quorate.cjs", ...words);
    t.regex(output, /^ok\s+example|2 passed|Tests run: 2, Failures: 0/m);
  });
}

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
