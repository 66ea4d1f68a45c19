import { X509Certificate } from "node:crypto";
import { mkdtemp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { kubeletClientKind } from "@quorate/auth/kubelet-client";
import test from "ava";
import { CertificateStore } from "../src/certificate-store.ts";
import { ensureClusterCertificates } from "../src/cluster-certificates.ts";
import { makeMemberFolders } from "../src/member-folders.ts";

test("members on machines of their own get all that they need, and no key of a CA", async (t) => {
  const folder = await mkdtemp(join(tmpdir(), "quorate-certs-"));
  t.teardown(() => rm(folder, { recursive: true, force: true }));
  const member = (name: string, host: string) => ({ name, hosts: [host], endpoint: `https://${host}:6443` });
  const members = [member("m1", "192.0.2.1"), member("m2", "192.0.2.2")];
  const make = () => makeMemberFolders({ folder, members, serviceRange: "10.0.0.0/24" });
  const kubeconfig = await readFile(await make(), "utf8");
  t.regex(kubeconfig, /name: quorate-m2\n {4}cluster:\n {6}server: https:\/\/192\.0\.2\.2:6443/);

  // What a member does with its folder, wherever it listens.
  const pki = join(folder, "m2", "pki");
  const names = await readdir(pki);
  t.deepEqual(
    names.filter((name) => name.includes("ca.") || name.startsWith("m1")),
    ["ca.crt", "front-proxy-ca.crt", "peer-ca.crt"],
  );
  const start = () =>
    ensureClusterCertificates({
      folder: pki,
      members: [{ name: "m2", hosts: ["198.51.100.7"] }],
      serviceAddress: "10.0.0.1",
    });
  const { authority } = await start();
  t.true(kubeconfig.includes(Buffer.from(authority).toString("base64")));
  t.deepEqual((await readdir(pki)).sort(), names.sort());

  await rm(join(pki, "m2-peer.crt"));
  await t.throwsAsync(start, {
    code: "CERTIFICATE_INVALID",
    message: /m2-peer\.crt: it is missing.*quorate certs/,
  });
  await writeFile(join(pki, "m2-peer.crt"), "cut off");
  await make();
  t.is((await start()).authority, authority);
});

test("a kubelet client in system:masters is replaced only where the CA key is", async (t) => {
  const folder = await mkdtemp(join(tmpdir(), "quorate-certs-"));
  t.teardown(() => rm(folder, { recursive: true, force: true }));
  const store = new CertificateStore(folder);
  const start = async () => {
    const made = await ensureClusterCertificates({ folder, members: [], serviceAddress: "10.0.0.1" });
    return readFile(made.kubeletClient!.certFile, "utf8");
  };
  t.notRegex(new X509Certificate(await start()).subject, /masters/);
  const ca = await store.ca("ca", "quorate-ca");
  const commonName = "kube-apiserver-kubelet-client";
  const legacy = {
    commonName,
    organizations: ["system:masters"],
    hosts: [],
    usages: ["clientAuth"],
  } as const;
  await store.certificate(commonName, ca, legacy);
  await rm(join(folder, "ca.key"));
  t.is(kubeletClientKind(await start()), "legacy");
  await writeFile(join(folder, "ca.key"), ca.key);
  t.is(new X509Certificate(await start()).subject, `O=quorate:kubelet-clients\nCN=${commonName}`);
});
