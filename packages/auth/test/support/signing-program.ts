/**
 * A program that signs tokens of service accounts and speaks the real protocol (k8s.io/externaljwt, v1), read
 * from its definition, on a Unix socket.
 */
import { generateKeyPairSync, type KeyObject, sign } from "node:crypto";
import { rmSync } from "node:fs";
import { type handleUnaryCall, Server, ServerCredentials, status } from "@grpc/grpc-js";
import protobuf from "protobufjs";

const DEFINITION = `
syntax = "proto3";
package v1;
message Time { int64 seconds = 1; int32 nanos = 2; }
message SignJWTRequest { string claims = 1; }
message SignJWTResponse { string header = 1; string signature = 2; }
message FetchKeysRequest {}
message Key { string key_id = 1; bytes key = 2; bool exclude_from_oidc_discovery = 3; }
message FetchKeysResponse { repeated Key keys = 1; Time data_timestamp = 2; int64 refresh_hint_seconds = 3; }
message MetadataRequest {}
message MetadataResponse { int64 max_token_expiration_seconds = 1; }`;

interface ProgramKey {
  readonly name: string;
  readonly public: KeyObject;
  readonly private: KeyObject;
  readonly isHidden: boolean;
}

/** The last of its keys signs. */
export class SigningProgram {
  readonly #server = new Server();
  readonly #keys: ProgramKey[] = [];
  /** What the header of a token says beside its key. */
  header: object = { alg: "ES256", typ: "JWT" };
  longestSeconds = 86_400;
  fetches = 0;

  static async start(socket: string): Promise<SigningProgram> {
    rmSync(socket, { force: true });
    const program = new SigningProgram();
    program.addKey("first");
    program.#serve();
    await new Promise<void>((resolve, reject) => {
      const credentials = ServerCredentials.createInsecure();
      program.#server.bindAsync(`unix:${socket}`, credentials, (error) =>
        error ? reject(error) : resolve(),
      );
    });
    return program;
  }

  addKey(name: string, isHidden = false): void {
    const { publicKey, privateKey } = generateKeyPairSync("ec", { namedCurve: "prime256v1" });
    this.#keys.push({ name, public: publicKey, private: privateKey, isHidden });
  }

  stop(): void {
    this.#server.forceShutdown();
  }

  #serve(): void {
    const { root } = protobuf.parse(DEFINITION, { keepCase: true });
    const method = (name: string, request: string, response: string, answer: (sent: never) => object) => {
      const [from, to] = [root.lookupType(`v1.${request}`), root.lookupType(`v1.${response}`)];
      const handle: handleUnaryCall<unknown, object> = (call, done) => {
        try {
          done(null, answer(call.request as never));
        } catch (error) {
          done({ code: status.INTERNAL, details: (error as Error).message });
        }
      };
      const definition = {
        path: `/v1.ExternalJWTSigner/${name}`,
        requestStream: false,
        responseStream: false,
        requestSerialize: (value: object) => Buffer.from(from.encode(value).finish()),
        requestDeserialize: (bytes: Buffer) => from.decode(bytes),
        responseSerialize: (value: object) => Buffer.from(to.encode(value).finish()),
        responseDeserialize: (bytes: Buffer) => to.decode(bytes),
      };
      this.#server.addService({ [name]: definition }, { [name]: handle });
    };
    method("Sign", "SignJWTRequest", "SignJWTResponse", ({ claims }: { claims: string }) => {
      const key = this.#keys.at(-1)!;
      const header = Buffer.from(JSON.stringify({ ...this.header, kid: key.name })).toString("base64url");
      const text = Buffer.from(`${header}.${claims}`);
      const signature = sign("sha256", text, { key: key.private, dsaEncoding: "ieee-p1363" });
      return { header, signature: signature.toString("base64url") };
    });
    method("FetchKeys", "FetchKeysRequest", "FetchKeysResponse", () => {
      this.fetches++;
      const keys = this.#keys.map((key) => ({
        key_id: key.name,
        key: key.public.export({ type: "spki", format: "der" }),
        exclude_from_oidc_discovery: key.isHidden,
      }));
      return { keys, data_timestamp: { seconds: 1_700_000_000 }, refresh_hint_seconds: 600 };
    });
    method("Metadata", "MetadataRequest", "MetadataResponse", () => ({
      max_token_expiration_seconds: this.longestSeconds,
    }));
  }
}
