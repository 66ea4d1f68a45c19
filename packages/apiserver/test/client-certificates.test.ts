/** Client certificates over real TLS: who gets in is who gets into kube-apiserver. */
import { generateKeyPairSync } from "node:crypto";
import { once } from "node:events";
import { Agent, get } from "node:https";
import { connect, type DetailedPeerCertificate, TLSSocket } from "node:tls";
import { ManualClock, SystemClock } from "@quorate/base";
import {
  type CertificateOptions,
  certificate,
  cn,
  extension,
  IS_CA,
  type Issued,
  name,
  o,
  oid,
  sequence,
  tlv,
} from "@quorate/pki/testing";
import test from "ava";
import { ConnectionCertificates } from "../src/connection/connection-certificates.ts";
import { SecureListener } from "../src/connection/secure-listener.ts";
import type { Exchange } from "../src/exchange.ts";
import { DEFAULT_LIMITS } from "../src/limits.ts";

const ca = (commonName: string, options: CertificateOptions = {}) =>
  certificate(name(cn(commonName)), { extensions: [IS_CA], ...options });
const keyOf = ({ privateKey }: Issued) => privateKey.export({ type: "pkcs8", format: "pem" }).toString();
const [root, proxies, serving] = [ca("quorate-ca"), ca("proxies"), ca("localhost")];
const ENCIPHERMENT = extension("551d0f", tlv(0x03, [5, 0x20]), true);
const usage = (hex: string) => extension("551d25", sequence(oid(hex)));
const SERVER_AUTH = usage("2b06010505070301");
const jane = (extensions: Buffer[], options: CertificateOptions = {}) =>
  certificate(name(o("dev"), cn("jane")), { issuer: root, extensions, ...options });

/** From the leaf up, each signed by the next; the last by the root. */
function below(...intermediates: CertificateOptions[]): Issued[] {
  const chain: Issued[] = [];
  for (const options of intermediates)
    chain.unshift(ca(`ca-${chain.length}`, { issuer: chain[0] ?? root, ...options }));
  return [jane([ENCIPHERMENT], { issuer: chain[0] }), ...chain];
}

const NO_PATH = extension("551d13", sequence(tlv(0x01, [0xff]), tlv(0x02, [0])), true);
const ONLY_EXAMPLE = extension("551d1e", sequence(tlv(0xa0, sequence(tlv(0x82, "example.com")))));
const EXPIRED = { notBeforeMs: Date.now() - 2e6, notAfterMs: Date.now() - 1e6 };
const kubeletClient = name(o("system:masters"), cn("kube-apiserver-kubelet-client"));
const sameKeys = { issuer: root, keys: generateKeyPairSync("ec", { namedCurve: "P-256" }) };
const [lapsed, renewed] = [ca("issuing", { ...sameKeys, ...EXPIRED }), ca("issuing", sameKeys)];
const CASES: readonly (readonly [string, Issued[], string])[] = [
  ["plain", [jane([])], "jane dev"],
  ["keyEncipherment alone", [jane([ENCIPHERMENT])], "jane dev"],
  ["RSA of 1024 bits", [jane([], { keys: generateKeyPairSync("rsa", { modulusLength: 1024 }) })], "jane dev"],
  ["nsCertType=server", [jane([extension("6086480186f8420101", tlv(0x03, [6, 0x40]))])], "jane dev"],
  ["anyExtendedKeyUsage", [jane([usage("551d2500")])], "jane dev"],
  ["two intermediates", below({}, {}), "jane dev"],
  ["an intermediate after its expired version", [jane([], { issuer: renewed }), lapsed, renewed], "jane dev"],
  ["only the expired version", [jane([], { issuer: renewed }), lapsed], "refused"],
  ["a front proxy", [jane([ENCIPHERMENT], { issuer: proxies })], "refused"],
  ["serverAuth alone", [jane([SERVER_AUTH])], "refused"],
  ["expired", [jane([ENCIPHERMENT], EXPIRED)], "refused"],
  ["SHA-1", [jane([ENCIPHERMENT], { hash: "sha1" })], "refused"],
  ["an unknown critical extension", [jane([extension("2a0304", tlv(0x05), true)])], "refused"],
  ["self-signed", [jane([], { issuer: undefined })], "refused"],
  [
    "another CA of the same name",
    ((other) => [jane([], { issuer: other }), other])(ca("quorate-ca")),
    "refused",
  ],
  [
    "self-signed, with a good certificate's PEM inside",
    [jane([extension("2a0304", Buffer.from(`\n${jane([]).pem}`))], { issuer: undefined })],
    "refused",
  ],
  ["an issuer that is no CA", below({ extensions: [] }), "refused"],
  ["an expired intermediate", below(EXPIRED), "refused"],
  ["an intermediate for servers", below({ extensions: [IS_CA, SERVER_AUTH] }), "refused"],
  ["too long a path", below({ extensions: [NO_PATH] }, {}), "refused"],
  ["name constraints that OpenSSL has not passed", below({ extensions: [IS_CA, ONLY_EXAMPLE] }), "refused"],
  [
    "the legacy kubelet client",
    [certificate(kubeletClient, { issuer: root })],
    "kube-apiserver-kubelet-client quorate:kubelet-clients",
  ],
];

for (const proxyCa of [undefined, proxies.pem]) {
  test(`Go's rules apply, ${proxyCa ? "with" : "without"} a front proxy CA`, async (t) => {
    const tls = { cert: serving.pem, key: keyOf(serving), clientCa: root.pem, proxyCa };
    const certificates = new ConnectionCertificates(tls, new SystemClock());
    let user = "";
    const listener = new SecureListener(tls, DEFAULT_LIMITS, (request) => {
      const shown = certificates.of({ request } as Exchange).certificate;
      user = shown ? [shown.commonName, ...shown.organizations].join(" ") : "refused";
      request.socket.destroy();
    });
    const port = await listener.listen("127.0.0.1", 0);
    t.teardown(() => void listener.stopAccepting());
    for (const [title, chain, expected] of CASES) {
      user = "no request";
      const client = {
        cert: chain.map(({ pem }) => pem).join(""),
        key: keyOf(chain[0]!),
        ciphers: "DEFAULT:@SECLEVEL=0",
      };
      await once(
        get({ host: "127.0.0.1", port, agent: false, rejectUnauthorized: false, ...client }),
        "error",
      );
      t.is(user, expected, title);
    }
  });

  test(`a CA that expires stops counting, ${proxyCa ? "with" : "without"} a front proxy CA`, async (t) => {
    const soon = { notAfterMs: Date.now() + 1e6 };
    const keys = generateKeyPairSync("ec", { namedCurve: "P-256" });
    const [brief, old] = [ca("brief", soon), ca("renewed", { keys, ...soon })];
    const intermediate = ca("intermediate", { issuer: root, ...soon });
    const cases = [
      ["an intermediate", [jane([], { issuer: intermediate }), intermediate], "refused"],
      ["an intermediate, by Go's rules", below(soon), "refused"],
      ["a root", [jane([], { issuer: brief })], "refused"],
      ["a root that was renewed", [jane([], { issuer: old })], "jane"],
    ] as const;
    const clientCa = [root, brief, old, ca("renewed", { keys })].map(({ pem }) => pem).join("");
    const tls = { cert: serving.pem, key: keyOf(serving), clientCa, proxyCa };
    for (const [title, chain, expected] of cases) {
      const clock = new ManualClock(Date.now());
      const certificates = new ConnectionCertificates(tls, clock);
      const listener = new SecureListener(tls, DEFAULT_LIMITS, (request) => {
        const user = certificates.of({ request } as Exchange).certificate?.commonName ?? "refused";
        request.respond(200, { user }, true);
      });
      const port = await listener.listen("127.0.0.1", 0);
      t.teardown(() => void listener.stopAccepting());
      const client = { cert: chain.map(({ pem }) => pem).join(""), key: keyOf(chain[0]!) };
      const agent = new Agent({ keepAlive: true, rejectUnauthorized: false, ...client });
      t.teardown(() => agent.destroy());
      const ask = async (connection: string) => {
        const request = get({ host: "127.0.0.1", port, agent, headers: { connection } });
        const [response] = await once(request, "response");
        response.resume();
        await once(request, "close");
        return [response.headers.user, request.reusedSocket];
      };
      t.deepEqual(await ask("keep-alive"), ["jane", false], title);
      clock.advance(2e6);
      t.deepEqual(await ask("close"), [expected, true], title);
      t.deepEqual(await ask("close"), [expected, false], `${title}, offering to resume the TLS session`);
    }
  });
}

test("a client can't swap its verified certificate by renegotiating", async (t) => {
  const tls = { cert: serving.pem, key: keyOf(serving), clientCa: root.pem };
  const listener = new SecureListener(tls, DEFAULT_LIMITS, () => t.fail());
  const port = await listener.listen("127.0.0.1", 0);
  t.teardown(() => void listener.stopAccepting());
  const socket = connect({ host: "127.0.0.1", port, rejectUnauthorized: false, maxVersion: "TLSv1.2" });
  t.teardown(() => socket.destroy());
  await once(socket, "secureConnect");
  const outcome = await new Promise((resolve) => {
    for (const event of ["error", "close"]) socket.on(event, () => resolve("refused"));
    socket.resume().renegotiate({}, (error) => resolve(error ? "refused" : "renegotiated"));
  });
  t.is(outcome, "refused");
});

test("a client's CA certificates stay in its connection, so that they are freed with it", async (t) => {
  const tls = { cert: serving.pem, key: keyOf(serving), clientCa: root.pem };
  const intermediate = ca("intermediate", { issuer: root });
  const leaf = jane([], { issuer: intermediate });
  let issuer: unknown;
  const listener = new SecureListener(tls, DEFAULT_LIMITS, ({ socket }) => {
    const held = TLSSocket.prototype.getPeerCertificate.call(socket, true) as DetailedPeerCertificate;
    issuer = held.issuerCertificate?.subject.CN;
    socket.destroy();
  });
  const port = await listener.listen("127.0.0.1", 0);
  t.teardown(() => void listener.stopAccepting());
  const client = { cert: leaf.pem + intermediate.pem, key: keyOf(leaf), rejectUnauthorized: false };
  await once(get({ host: "127.0.0.1", port, agent: false, ...client }), "error");
  t.is(issuer, "intermediate");
});
