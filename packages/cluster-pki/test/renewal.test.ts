import { X509Certificate } from "node:crypto";
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test, { type ExecutionContext } from "ava";
import { applyRotation, issueNewCas } from "../src/ca-rotation.ts";
import { ensureClusterCertificates } from "../src/cluster-certificates.ts";
import { renewCertificates } from "../src/renew-certificates.ts";

async function memberFolder(t: ExecutionContext) {
  const folder = await mkdtemp(join(tmpdir(), "quorate-renewal-"));
  t.teardown(() => rm(folder, { recursive: true, force: true }));
  const ensure = () =>
    ensureClusterCertificates({
      folder,
      members: [{ name: "m1", hosts: ["10.0.0.1", "fd00::1", "one.example"] }],
      serviceAddress: "10.96.0.1",
    });
  await ensure();
  const text = (name: string) => readFile(join(folder, name), "utf8");
  return {
    folder,
    ensure,
    text,
    read: async (name: string) => new X509Certificate(await text(`${name}.crt`)),
  };
}

test.serial("certificates that expire soon are renewed with the same key, subject and SANs", async (t) => {
  const { folder, read } = await memberFolder(t);
  const names = ["m1-peer", "m1-apiserver", "admin"];
  const before = await Promise.all(names.map(read));
  t.deepEqual(await renewCertificates(folder, "m1"), { renewed: [], expiring: [] });
  await rm(join(folder, "front-proxy-ca.key"));
  const { now } = Date;
  Date.now = () => now() + 340 * 24 * 3_600_000;
  const { expiring } = await renewCertificates(folder, "m1").finally(() => (Date.now = now));
  t.deepEqual(expiring, ["front-proxy-client"]);
  const kept = (one: X509Certificate) => [one.subject, one.subjectAltName, one.keyUsage, one.issuer];
  for (const [at, after] of (await Promise.all(names.map(read))).entries()) {
    t.true(Date.parse(after.validTo) > Date.parse(before[at]!.validTo));
    t.true(after.publicKey.equals(before[at]!.publicKey));
    t.deepEqual(kept(after), kept(before[at]!));
  }
});

test.serial("a member starts in every phase of a CA rotation, and no phase is undone", async (t) => {
  const { folder, ensure, text, read } = await memberFolder(t);
  const [old, cas] = [await text("ca.crt"), await issueNewCas()];
  const next = cas.ca!.certificate;
  for (const [phase, bundle, signer] of [
    ["start", old + next, old],
    ["start", old + next, old],
    ["switch", old + next, next],
    ["start", old + next, next],
    ["finish", next, next],
  ] as const) {
    await applyRotation(folder, "m1", { phase, cas });
    // As after a crash before this certificate was written.
    await rm(join(folder, "admin.crt"));
    await ensure();
    t.is(await text("ca.crt"), bundle);
    const { publicKey } = new X509Certificate(signer);
    for (const name of ["admin", "m1-apiserver"]) t.true((await read(name)).verify(publicKey), phase);
  }
  const other = applyRotation(folder, "m1", { phase: "start", cas: await issueNewCas() });
  await t.throwsAsync(other, { code: "ROTATION_CONFLICT" });
});
