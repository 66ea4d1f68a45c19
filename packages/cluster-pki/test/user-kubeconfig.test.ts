import { X509Certificate } from "node:crypto";
import { mkdtemp, readFile, rm, stat } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test from "ava";
import { parse } from "yaml";
import { makeMemberFolders } from "../src/member-folders.ts";
import { writeUserKubeconfig } from "../src/user-kubeconfig.ts";

test("a user gets a kubeconfig with the members, and a certificate of the cluster's CA", async (t) => {
  const folder = await mkdtemp(join(tmpdir(), "quorate-user-"));
  try {
    const members = ["m1", "m2"].map((name, index) => {
      return { name, hosts: ["127.0.0.1"], endpoint: `https://127.0.0.1:${6443 + index}` };
    });
    const kubeconfig = await makeMemberFolders({ folder, members, serviceRange: "10.0.0.0/24" });
    const file = join(folder, "jane.kubeconfig");
    await writeUserKubeconfig({ kubeconfig, user: 'jane: "x"', groups: ["dev", "größe"], file });
    t.is((await stat(file)).mode & 0o777, 0o600);
    const made = parse(await readFile(file, "utf8"));
    const admins = parse(await readFile(kubeconfig, "utf8"));
    t.deepEqual(made.clusters, admins.clusters);
    t.deepEqual(
      new Set(made.contexts.map((one: { context: { user: string } }) => one.context.user)),
      new Set(['jane: "x"']),
    );
    const pem = Buffer.from(made.users[0].user["client-certificate-data"], "base64");
    const certificate = new X509Certificate(pem);
    t.true(certificate.subject.includes("O=dev"));
    const ca = new X509Certificate(await readFile(join(folder, "authorities", "ca.crt")));
    t.true(certificate.verify(ca.publicKey));
    const elsewhere = join(folder, "m1", "kubeconfig");
    const refused = writeUserKubeconfig({ kubeconfig: elsewhere, user: "jane", groups: [], file });
    await t.throwsAsync(refused, { code: "NO_AUTHORITY" });
  } finally {
    await rm(folder, { recursive: true });
  }
});
