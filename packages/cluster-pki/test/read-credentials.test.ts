import { generateKeyPairSync } from "node:crypto";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { signCertificate } from "@quorate/pki/sign";
import test from "ava";
import { issueCa, issueCertificate } from "../src/ca.ts";
import { readCaBundle, readNamedKeyPair, readProxyCaBundle } from "../src/read-credentials.ts";

function authorityUntil(notAfter: string): string {
  const { publicKey, privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
  const template = {
    commonName: `until ${notAfter}`,
    isCa: true,
    notBefore: new Date("2020-01-01"),
    publicKey,
  };
  return signCertificate({ ...template, notAfter: new Date(notAfter) }, { key: privateKey });
}

test("a bundle of CAs is taken while one of them holds", async (t) => {
  const folder = await mkdtemp(join(tmpdir(), "quorate-"));
  t.teardown(() => rm(folder, { recursive: true }));
  const file = join(folder, "ca.crt");
  const [expired, good] = [authorityUntil("2021-01-01"), authorityUntil("2049-01-01")];
  for (const bundle of [
    good,
    `# the old one\n${expired}${good}`,
    `${good}${expired}`,
    `${good.replace(/^/gm, "# ")}\n${good}`,
  ]) {
    await writeFile(file, bundle);
    t.is(await readCaBundle(file, "--client-ca-file"), bundle);
  }
  for (const bundle of [
    expired,
    `${expired}${expired}`,
    "",
    "no certificate",
    `${good}${good.slice(0, 200)}`,
  ]) {
    await writeFile(file, bundle);
    await t.throwsAsync(readCaBundle(file, "--client-ca-file"), { code: "CERTIFICATE_INVALID" });
  }
});

test("a CA of users is one of front proxies only where these are named", async (t) => {
  const folder = await mkdtemp(join(tmpdir(), "quorate-"));
  t.teardown(() => rm(folder, { recursive: true }));
  const caFile = join(folder, "proxy-ca.crt");
  const [users, proxies] = [authorityUntil("2049-01-01"), authorityUntil("2048-01-01")];
  await writeFile(caFile, `${proxies}${users}`);
  const read = (allowedNames: string[], clientCa: string) => {
    const headers = { usernameHeaders: [], uidHeaders: [], groupHeaders: [], extraHeadersPrefix: [] };
    return readProxyCaBundle({ caFile, allowedNames, ...headers }, clientCa);
  };
  t.is(await read(["proxy"], users), `${proxies}${users}`);
  t.is(await read([], authorityUntil("2047-01-01")), `${proxies}${users}`);
  const message = /--requestheader-client-ca-file .* give --requestheader-allowed-names/;
  await t.throwsAsync(read([], users), { code: "CERTIFICATE_INVALID", message });
});

test("a certificate for other names has its own, unless some are given", async (t) => {
  const folder = await mkdtemp(join(tmpdir(), "quorate-"));
  t.teardown(() => rm(folder, { recursive: true }));
  const [certFile, keyFile] = [join(folder, "a.crt"), join(folder, "a.key")];
  const { certificate, key } = await issueCertificate(await issueCa("test"), {
    commonName: "a.example.com",
    hosts: ["*.b.example.com", "10.0.0.1"],
    usages: ["serverAuth"],
  });
  await writeFile(certFile, certificate);
  await writeFile(keyFile, key);
  const own = await readNamedKeyPair({ certFile, keyFile });
  t.deepEqual([own.names, own.isExplicit], [["a.example.com", "*.b.example.com"], false]);
  const given = await readNamedKeyPair({ certFile, keyFile, names: ["c.example.com"] });
  t.deepEqual([given.names, given.isExplicit], [["c.example.com"], true]);
  const missing = readNamedKeyPair({ certFile: join(folder, "none"), keyFile });
  await t.throwsAsync(missing, { code: "CERTIFICATE_INVALID", message: /--tls-sni-cert-key .*none/ });
});
