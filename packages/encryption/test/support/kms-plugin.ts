/**
 * A key management plugin that speaks the real protocol (k8s.io/kms, v2) on a Unix socket: it encrypts keys
 * by AES-GCM with one of its own, and changes that one when it is told to.
 */
import { createCipheriv, createDecipheriv, hkdfSync, randomBytes } from "node:crypto";
import { rmSync } from "node:fs";
import { type handleUnaryCall, Server, ServerCredentials, status } from "@grpc/grpc-js";
import { KMS_MESSAGES, type KmsCodec } from "../../src/kms/kms-messages.ts";

export interface KmsPlugin {
  /** For configuration files. */
  readonly endpoint: string;
  /** How often it was asked, by method. */
  readonly calls: Record<string, number>;
  /** Keys are encrypted by this one from now on. */
  keyId: string;
  healthz: string;
  /** While set, Decrypt fails with this code. */
  decryptFailure?: status | undefined;
  stop(): Promise<void>;
}

const ANNOTATION = "version.encryption.example.com";

function keyOf(keyId: string): Buffer {
  return Buffer.from(hkdfSync("sha256", "a test's secret", "", keyId, 32));
}

function seal(keyId: string, plaintext: Uint8Array): Buffer {
  const nonce = randomBytes(12);
  const cipher = createCipheriv("aes-256-gcm", keyOf(keyId), nonce);
  return Buffer.concat([nonce, cipher.update(plaintext), cipher.final(), cipher.getAuthTag()]);
}

function open(keyId: string, sealed: Uint8Array): Buffer {
  const cipher = createDecipheriv("aes-256-gcm", keyOf(keyId), sealed.subarray(0, 12));
  cipher.setAuthTag(sealed.subarray(-16));
  return Buffer.concat([cipher.update(sealed.subarray(12, -16)), cipher.final()]);
}

/** Starts one on a socket, which must not be in use. */
export async function startKmsPlugin(socket: string, keyId = "key-1"): Promise<KmsPlugin> {
  rmSync(socket, { force: true });
  const server = new Server();
  const plugin: Omit<KmsPlugin, "stop"> = { endpoint: `unix://${socket}`, calls: {}, keyId, healthz: "ok" };
  const method = <Request, Response>(
    name: string,
    request: KmsCodec<Request>,
    response: KmsCodec<Response>,
    answer: (request: Request) => Response,
  ) => {
    const handle: handleUnaryCall<Request, Response> = (call, done) => {
      plugin.calls[name] = (plugin.calls[name] ?? 0) + 1;
      const code = name === "Decrypt" ? plugin.decryptFailure : undefined;
      if (code) return done({ code, details: "the vault is busy" });
      try {
        done(null, answer(call.request));
      } catch (error) {
        done({ code: status.INTERNAL, details: (error as Error).message });
      }
    };
    const definition = {
      path: `/v2.KeyManagementService/${name}`,
      requestStream: false,
      responseStream: false,
      requestSerialize: (value: Request) => request.encode(value),
      requestDeserialize: (bytes: Buffer) => request.decode(bytes),
      responseSerialize: (value: Response) => response.encode(value),
      responseDeserialize: (bytes: Buffer) => response.decode(bytes),
    };
    server.addService({ [name]: definition }, { [name]: handle });
  };
  const { statusRequest, statusResponse, encryptRequest, encryptResponse } = KMS_MESSAGES;
  method("Status", statusRequest, statusResponse, () => ({
    version: "v2",
    healthz: plugin.healthz,
    keyId: plugin.keyId,
  }));
  method("Encrypt", encryptRequest, encryptResponse, ({ plaintext }) => ({
    ciphertext: seal(plugin.keyId, plaintext),
    keyId: plugin.keyId,
    annotations: { [ANNOTATION]: Buffer.from("1") },
  }));
  method("Decrypt", KMS_MESSAGES.decryptRequest, KMS_MESSAGES.decryptResponse, (request) => {
    if (Buffer.from(request.annotations[ANNOTATION] ?? []).toString() !== "1")
      throw new Error("no annotation");
    return { plaintext: open(request.keyId, request.ciphertext) };
  });
  await new Promise<void>((resolve, reject) => {
    const credentials = ServerCredentials.createInsecure();
    server.bindAsync(`unix:${socket}`, credentials, (error) => (error ? reject(error) : resolve()));
  });
  return Object.assign(plugin, {
    stop: async () => {
      server.forceShutdown();
      rmSync(socket, { force: true });
    },
  });
}
