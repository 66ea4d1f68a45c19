/** Kubernetes' programs, CoreDNS and etcd: taken from the given directories, or built from Go modules. */
import { existsSync } from "node:fs";
import { cp, mkdir, readFile, writeFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { KUBERNETES, KUBERNETES_RELEASE } from "@quorate/base/kubernetes-version";
import { buildReferences } from "@quorate/bench/reference-binaries";
import { cached } from "./cache.ts";
import { note, run } from "./command.ts";

const COREDNS_RELEASE = "v1.14.5";
const GO_ENVIRONMENT = { GOFLAGS: "-buildvcs=false -mod=mod", GOWORK: "off" };

const PACKAGES = {
  "kube-controller-manager": "k8s.io/kubernetes/cmd/kube-controller-manager",
  "kube-scheduler": "k8s.io/kubernetes/cmd/kube-scheduler",
  kubelet: "k8s.io/kubernetes/cmd/kubelet",
  "kube-proxy": "k8s.io/kubernetes/cmd/kube-proxy",
  kubectl: "k8s.io/kubernetes/cmd/kubectl",
  kubeadm: "k8s.io/kubernetes/cmd/kubeadm",
  "e2e.test": "k8s.io/kubernetes/test/e2e",
  ginkgo: "github.com/onsi/ginkgo/v2/ginkgo",
  agnhost: "k8s.io/kubernetes/test/images/agnhost",
  nonewprivs: "k8s.io/kubernetes/test/images/nonewprivs",
  "sample-apiserver": "k8s.io/sample-apiserver",
  coredns: "./coredns",
};

const LINKER_FLAGS = ["k8s.io/component-base/version", "k8s.io/client-go/pkg/version"].flatMap((path) => [
  `-X ${path}.gitVersion=${KUBERNETES_RELEASE}`,
  `-X ${path}.gitMajor=${KUBERNETES.major}`,
  `-X ${path}.gitMinor=${KUBERNETES.minor}`,
]);

/** The file name of a program that can be built. */
export type ProgramName = keyof typeof PACKAGES | "etcd" | "kube-apiserver";

/** Returns the absolute path of a program. */
export type Programs = (name: ProgramName) => Promise<string>;

/** Looks in the directories in order, and builds what none of them has. */
export function programsIn(directories: readonly string[]): Programs {
  return async (name) => {
    const given = directories.map((directory) => resolve(directory, name)).find(existsSync);
    if (given !== undefined) return given;
    if (name === "etcd") return (await buildReferences(note, ["etcd"])).etcd;
    if (name === "kube-apiserver") return (await buildReferences(note, ["apiserver"])).apiserver;
    // The file keeps the program's name: Ginkgo goes by it, and so do the nodes' links.
    return cached(join(KUBERNETES_RELEASE, name), async (output) => {
      note(`building ${name} from its Go modules; this can take minutes`);
      const verb = name === "e2e.test" ? ["test", "-c", "-vet=off"] : ["build"];
      const flags = ["-ldflags", `-s -w ${LINKER_FLAGS.join(" ")}`, "-o", output];
      await run(["go", ...verb, ...flags, PACKAGES[name]], { cwd: await buildModule(), env: GO_ENVIRONMENT });
    });
  };
}

/** The directory of the module k8s.io/kubernetes, which has the sources of some test images. */
export async function kubernetesSources(): Promise<string> {
  const module = `k8s.io/kubernetes@${KUBERNETES_RELEASE}`;
  const found = await run(["go", "mod", "download", "-json", module], { cwd: "/", env: GO_ENVIRONMENT });
  return (JSON.parse(found) as { Dir: string }).Dir;
}

/** k8s.io/kubernetes replaces its staging modules by directories; an importer has to name their releases. */
function buildModule(): Promise<string> {
  return cached(`module-${KUBERNETES_RELEASE}`, async (directory) => {
    const upstream = await readFile(join(await kubernetesSources(), "go.mod"), "utf8");
    const staging = [...upstream.matchAll(/(\S+) => \.\/staging/g)].map((match) => match[1]);
    const lines = [
      "module quorate-conformance",
      /^go \S+/m.exec(upstream)![0],
      `require k8s.io/kubernetes ${KUBERNETES_RELEASE}`,
      `require github.com/coredns/coredns ${COREDNS_RELEASE}`,
      ...staging.map((name) => `replace ${name} => ${name} ${KUBERNETES_RELEASE.replace("v1.", "v0.")}`),
    ];
    await mkdir(directory);
    await writeFile(join(directory, "go.mod"), `${lines.join("\n")}\n`);
    await cp(new URL("../../coredns", import.meta.url), join(directory, "coredns"), { recursive: true });
  });
}
