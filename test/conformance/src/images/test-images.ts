/**
 * The images of the conformance tests, with the programs and files that the tests use. Upstream's are based
 * on Alpine; these are on Debian's libraries with BusyBox, and each has one version for all its tags.
 */
import { existsSync } from "node:fs";
import { chmod, mkdir, rm, symlink, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { cached } from "../rig/cache.ts";
import { run } from "../rig/command.ts";
import { unpackPackages } from "../rig/debian-packages.ts";
import { kubernetesSources, type ProgramName, type Programs } from "../rig/go-programs.ts";
import { copyFiles, type Layer, makeLayer, writeFiles } from "./layer.ts";
import type { Image, Images } from "./registry.ts";

const TOOLS = ["busybox", "bash", "curl", "bind9-dnsutils", "netcat-openbsd", "socat", "libc-bin", "nginx"];

const ACCOUNTS = {
  "/etc/passwd": `root:x:0:0::/:/bin/sh
user-defined-in-image:x:1000:1000::/:/bin/sh
nobody:x:65534:65534::/:/bin/false
`,
  "/etc/group": `root:x:0:
user-defined-in-image:x:1000:
group-defined-in-image:x:50000:user-defined-in-image
nogroup:x:65534:
`,
  "/etc/nsswitch.conf": "hosts: files dns\n",
};

/**
 * Tests expect the error messages of BusyBox's shell, and that it passes on variables with names like
 * `data-1`, as upstream's 1.37 does. Debian's 1.35 drops those, so bash takes over where there are any.
 */
const SHELL = `#!/bin/bash
while read -rd '' variable; do
  [[ $variable =~ ^[A-Za-z_][A-Za-z0-9_]*= ]] || exec -a "$0" /bin/bash "$@"
done < /proc/self/environ
exec -a "$0" /bin/busybox "$@"
`;

const NGINX_FILES = {
  "/etc/nginx/nginx.conf": `daemon off;
pid /tmp/nginx.pid;
error_log stderr;
events {}
http {
  access_log /dev/stdout;
  server { listen 80; root /usr/share/nginx/html; }
}
`,
  "/usr/share/nginx/html/index.html": "<h1>Welcome to nginx!</h1>\n",
};

/** The programs that the images contain. */
export const IMAGE_PROGRAMS: readonly ProgramName[] = ["agnhost", "nonewprivs", "sample-apiserver", "etcd"];

/** Downloads and compiles the other contents. Call it once before entering the sandbox. */
export async function imageSources() {
  const kubernetes = await kubernetesSources();
  const source = join(kubernetes, "build/pause/linux/pause.c");
  return {
    recipes: join(kubernetes, "test/images"),
    pause: await cached("pause", (output) => run(["cc", "-Os", "-static", "-o", output, source])),
    busybox: await unpackPackages("image", ["busybox", "bash"]),
    tools: await unpackPackages("image", TOOLS),
  };
}

/** Fills a root with unpacked packages, and with BusyBox for the commands that they don't have. */
async function fillBase(root: string, packages: string): Promise<void> {
  await run(["cp", "-a", `${packages}/.`, root]);
  const link = async (target: string, name: string) => {
    const isThere = (directory: string) => existsSync(join(root, directory, name));
    if (!["bin", "sbin"].some(isThere)) await symlink(target, join(root, "bin", name));
  };
  if (existsSync(join(root, "bin/nc.openbsd"))) await link("nc.openbsd", "nc");
  for (const name of (await run([join(root, "bin/busybox"), "--list"])).trim().split("\n"))
    await link("busybox", name);
  await writeFiles(root, ACCOUNTS);
  for (const path of ["tmp", "var/log/nginx", "var/lib/nginx", "uploads"])
    await mkdir(join(root, path), { recursive: true });
  await chmod(join(root, "tmp"), 0o1777);
}

/** The images, whose layers are written into `directory` when they are first needed. */
export async function testImages(directory: string, programs: Programs): Promise<Images> {
  const sources = await imageSources();
  const layer = (fill: (root: string) => Promise<unknown>) => {
    let made: Promise<Layer> | undefined;
    return () => (made ??= makeLayer(directory, fill));
  };
  const program = (name: ProgramName, path: string, mode = 0o755) =>
    layer(async (root) => {
      await copyFiles(root, { [path]: await programs(name) });
      await chmod(join(root, path), mode);
    });
  const image = (config: Image["config"], ...layers: (() => Promise<Layer>)[]) => {
    return async () => ({ config, layers: await Promise.all(layers.map((make) => make())) });
  };

  const pause = layer((root) => copyFiles(root, { "/pause": sources.pause }));
  const busybox = layer(async (root) => {
    await fillBase(root, sources.busybox);
    await rm(join(root, "bin/sh"));
    await writeFile(join(root, "bin/sh"), SHELL, { mode: 0o755 });
  });
  const tools = layer((root) => fillBase(root, sources.tools));
  const nginx = layer((root) => writeFiles(root, NGINX_FILES));
  const agnhost = layer(async (root) => {
    await copyFiles(root, {
      "/agnhost": await programs("agnhost"),
      "/localhost.crt": join(sources.recipes, "agnhost/porter/localhost.crt"),
      "/localhost.key": join(sources.recipes, "agnhost/porter/localhost.key"),
    });
    await symlink("agnhost", join(root, "agnhost-2"));
  });
  const webServer = (name: string) => {
    const html = layer((root) => run(["cp", "-rT", join(sources.recipes, name, "html"), root]));
    return image({ Entrypoint: ["/agnhost"], Cmd: ["test-webserver"] }, tools, agnhost, html);
  };
  const server = (name: ProgramName, path: string) =>
    image({ Entrypoint: [path] }, busybox, program(name, path));

  return new Map([
    ["pause", image({ Entrypoint: ["/pause"], User: "65535:65535" }, pause)],
    ["busybox", image({ Cmd: ["sh"] }, busybox)],
    ["agnhost", image({ Entrypoint: ["/agnhost"], Cmd: ["pause"] }, tools, agnhost)],
    ["nautilus", webServer("nautilus")],
    ["kitten", webServer("kitten")],
    ["nginx", image({ Cmd: ["nginx"] }, tools, nginx)],
    ["glibc-dns-testing", image({ Cmd: ["bash"] }, tools)],
    ["nonroot", image({ Cmd: ["sh"], User: "1234" }, busybox)],
    ["nonewprivs", image({ Cmd: ["nnp"] }, busybox, program("nonewprivs", "/usr/local/bin/nnp", 0o6755))],
    ["sample-apiserver", server("sample-apiserver", "/sample-apiserver")],
    ["etcd", server("etcd", "/usr/local/bin/etcd")],
    ["coredns", server("coredns", "/coredns")],
  ]);
}
