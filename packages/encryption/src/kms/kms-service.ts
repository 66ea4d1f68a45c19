/** The client of a KMS v2 plugin, by gRPC over its Unix socket (k8s.io/kms). */
import { type Client, Metadata, type ServiceError, status } from "@grpc/grpc-js";
import { codeName, connectToPlugin } from "@quorate/config/grpc";
import type { EncryptionMeter } from "../encryption-meter.ts";
import {
  type DecryptRequest,
  type EncryptRequest,
  type EncryptResponse,
  KMS_MESSAGES,
  type KmsCodec,
  type StatusResponse,
} from "./kms-messages.ts";
import { KmsUnreachable } from "./kms-unreachable.ts";

/** Where a plugin is. */
export interface KmsEndpoint {
  readonly name: string;
  /** `unix:///path`, or `unix:///@name` for an abstract socket. */
  readonly endpoint: string;
  readonly timeoutMs: number;
}

/** Transient gRPC status codes. */
const TRANSIENT: ReadonlySet<number> = new Set([
  status.CANCELLED,
  status.DEADLINE_EXCEEDED,
  status.RESOURCE_EXHAUSTED,
  status.UNAVAILABLE,
]);

/** Rejects with KmsUnreachable where the plugin does not respond in time, else with its error. */
export class KmsService {
  readonly #endpoint: KmsEndpoint;
  readonly #meter: EncryptionMeter;
  readonly #client: Client;
  readonly #metadata = new Metadata({ waitForReady: true });

  constructor(endpoint: KmsEndpoint, meter: EncryptionMeter) {
    this.#endpoint = endpoint;
    this.#meter = meter;
    this.#client = connectToPlugin(socketOf(endpoint.endpoint));
  }

  status(): Promise<StatusResponse> {
    return this.#call("Status", KMS_MESSAGES.statusRequest, KMS_MESSAGES.statusResponse, {});
  }

  encrypt(request: EncryptRequest): Promise<EncryptResponse> {
    return this.#call("Encrypt", KMS_MESSAGES.encryptRequest, KMS_MESSAGES.encryptResponse, request);
  }

  async decrypt(request: DecryptRequest): Promise<Uint8Array> {
    const { decryptRequest, decryptResponse } = KMS_MESSAGES;
    return (await this.#call("Decrypt", decryptRequest, decryptResponse, request)).plaintext;
  }

  close(): void {
    this.#client.close();
  }

  #call<Request, Response>(
    method: string,
    request: KmsCodec<Request>,
    response: KmsCodec<Response>,
    message: Request,
  ): Promise<Response> {
    const path = `/v2.KeyManagementService/${method}`;
    const { name, timeoutMs } = this.#endpoint;
    const startMs = performance.now();
    return new Promise((resolve, reject) => {
      const done = (reply: ServiceError | null, value?: Response): void => {
        const error = reply ? failureOf(reply) : undefined;
        this.#meter.kmsResponded(name, path, (performance.now() - startMs) / 1000, error);
        if (error) reject(error);
        else resolve(value!);
      };
      const deadline = Date.now() + timeoutMs;
      const encode = (value: Request) => request.encode(value);
      const decode = (bytes: Buffer) => response.decode(bytes);
      this.#client.makeUnaryRequest(path, encode, decode, message, this.#metadata, { deadline }, done);
    });
  }
}

function failureOf({ code, details }: ServiceError): Error {
  const grpcStatus = codeName(code);
  const text = `rpc error: code = ${grpcStatus} desc = ${details}`;
  const error = TRANSIENT.has(code) ? new KmsUnreachable(text) : new Error(text);
  return Object.assign(error, { grpcStatus });
}

/** What an endpoint's URL names. */
function socketOf(endpoint: string): string {
  const path = decodeURIComponent(new URL(endpoint).pathname);
  return path.startsWith("/@") ? path.slice(1) : path;
}
