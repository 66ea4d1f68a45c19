/** An OpenID Connect issuer on loopback: discovery, keys, and tokens of any content, right or wrong. */
import { once } from "node:events";
import { createServer, type Server } from "node:https";
import type { AddressInfo } from "node:net";
import { issueCa, issueCertificate } from "@quorate/cluster-pki/ca";
import { type CryptoKey, exportJWK, generateKeyPair, type JWK, SignJWT } from "jose";

export type Claims = Readonly<Record<string, unknown>>;

interface SigningKey {
  readonly id: string;
  readonly algorithm: string;
  readonly private: CryptoKey;
  readonly public: JWK;
}

export class TokenIssuer {
  readonly url: string;
  /** PEM of who vouches for it. */
  readonly authority: string;
  /** Answers more paths. */
  readonly documents = new Map<string, () => string | Promise<string>>();
  /** What it was asked for. */
  readonly asked: string[] = [];
  readonly #server: Server;
  #keys: SigningKey[] = [];

  private constructor(server: Server, authority: string) {
    const { port } = server.address() as AddressInfo;
    this.url = `https://127.0.0.1:${port}`;
    this.authority = authority;
    this.#server = server;
    this.documents.set("/.well-known/openid-configuration", () =>
      JSON.stringify({ issuer: this.url, jwks_uri: `${this.url}/keys` }),
    );
    this.documents.set("/keys", () => JSON.stringify({ keys: this.#keys.map((key) => key.public) }));
    server.on("request", async (request, response) => {
      this.asked.push(request.url ?? "");
      const document = this.documents.get(request.url ?? "");
      response.writeHead(document ? 200 : 404, { "content-type": "application/json" });
      response.end(await document?.());
    });
  }

  /** Ends with the test. */
  static async start(t: { teardown(run: () => unknown): void }): Promise<TokenIssuer> {
    const authority = await issueCa("issuer-ca");
    const { certificate: cert, key } = await issueCertificate(authority, {
      ...{ commonName: "issuer", hosts: ["127.0.0.1"], usages: ["serverAuth"] },
    });
    const server = createServer({ cert, key });
    server.listen(0, "127.0.0.1");
    await once(server, "listening");
    t.teardown(() => server.close());
    const issuer = new TokenIssuer(server, authority.certificate);
    await issuer.rotate();
    return issuer;
  }

  /** Signs with a new key from now on, and forgets the others. */
  async rotate(algorithm = "RS256"): Promise<void> {
    const { privateKey, publicKey } = await generateKeyPair(algorithm, { extractable: true });
    const id = `key-${algorithm}-${Math.random()}`;
    const jwk = { ...(await exportJWK(publicKey)), kid: id, alg: algorithm, use: "sig" };
    this.#keys = [{ id, algorithm, private: privateKey, public: jwk }];
  }

  /** A token that is good for an hour, unless the claims say otherwise. */
  async issue(claims: Claims, header: Claims = {}): Promise<string> {
    const { id: kid, algorithm: alg, private: key } = this.#keys[0]!;
    const now = Math.floor(Date.now() / 1000);
    return new SignJWT({ iss: this.url, aud: "cluster", iat: now, exp: now + 3600, ...claims })
      .setProtectedHeader({ alg, kid, ...header })
      .sign(key);
  }

  close(): void {
    this.#server.closeAllConnections();
    this.#server.close();
  }
}
