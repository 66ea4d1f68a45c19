import { constants, createHmac, generateKeyPairSync, type KeyObject, sign, verify } from "node:crypto";
import test from "ava";
import { JwtSigner } from "../src/index.ts";

const NOW = 1_000_000;
const CLAIMS = { username: "jane", revision: 7, exp: NOW + 300 };
const rsa = generateKeyPairSync("rsa", { modulusLength: 2048 }).privateKey;
const ec = (namedCurve: string) => generateKeyPairSync("ec", { namedCurve }).privateKey;
const pem = (key: KeyObject) => key.export({ type: "pkcs8", format: "pem" });
const bodyOf = (alg: string, claims: object) =>
  [{ alg, typ: "JWT" }, claims]
    .map((part) => Buffer.from(JSON.stringify(part)).toString("base64url"))
    .join(".");

test("tokens are those of RFC 7518 both ways, as etcd and earlier releases make them", async (t) => {
  const pss = { padding: constants.RSA_PKCS1_PSS_PADDING, saltLength: constants.RSA_PSS_SALTLEN_DIGEST };
  for (const [signMethod, digest, key] of [
    ["RS256", "sha256", { key: rsa }],
    ["PS384", "sha384", { key: rsa, ...pss }],
    ["ES256", "sha256", { key: ec("P-256"), dsaEncoding: "ieee-p1363" }],
    ["ES512", "sha512", { key: ec("P-521"), dsaEncoding: "ieee-p1363" }],
    ["EdDSA", null, { key: generateKeyPairSync("ed25519").privateKey }],
  ] as const) {
    const signer = new JwtSigner({ signMethod, privateKey: pem(key.key) });
    const body = bodyOf(signMethod, CLAIMS);
    const token = `${body}.${sign(digest, Buffer.from(body), key).toString("base64url")}`;
    t.deepEqual(await signer.verify(token, NOW), { user: "jane", revision: 7, expires: NOW + 300 });
    const [head, claims, signature] = (await signer.sign("jane", 7, NOW))!.split(".");
    t.is(`${head}.${claims}`, body);
    t.true(verify(digest, Buffer.from(body), key, Buffer.from(signature!, "base64url")), signMethod);
  }
});

test("a token of another method, out of its time or with claims of the wrong type is rejected", async (t) => {
  const signer = new JwtSigner({ signMethod: "HS256", privateKey: "secret" });
  const verified = (claims: object, alg = "HS256", digest = "sha256") => {
    const body = bodyOf(alg, { ...CLAIMS, ...claims });
    return signer.verify(`${body}.${createHmac(digest, "secret").update(body).digest("base64url")}`, NOW);
  };
  t.truthy(await verified({}));
  t.is(await verified({}, "HS512", "sha512"), undefined);
  t.is(await verified({}, "none"), undefined);
  for (const claims of [
    { exp: NOW - 1 },
    { exp: "never" },
    { nbf: NOW + 1 },
    { revision: 1.5 },
    { username: 1 },
  ]) {
    t.is(await verified(claims), undefined, JSON.stringify(claims));
  }
});

test("a key that does not suit the method is refused at the start", (t) => {
  t.throws(() => new JwtSigner({ signMethod: "ES384", privateKey: pem(ec("P-256")) }), {
    message: "--auth-token: ES384 needs an EC key on secp384r1",
  });
});

test("an RSA key of 1024 bits works, as in etcd", async (t) => {
  const short = () => pem(generateKeyPairSync("rsa", { modulusLength: 1024 }).privateKey);
  for (const signMethod of ["RS256", "PS256"]) {
    const signer = new JwtSigner({ signMethod, privateKey: short() });
    const token = (await signer.sign("jane", 3, 1000))!;
    t.deepEqual(await signer.verify(token, 1001), { user: "jane", revision: 3, expires: 1300 });
    t.is(await signer.verify(token, 1301), undefined);
    t.is(await new JwtSigner({ signMethod, privateKey: short() }).verify(token, 1001), undefined);
  }
});
