/** One connection to the store, which reads large responses without keeping them. */
import { request } from "node:http";
import { type MessageName, messageCodec } from "@quorate/etcd-api";
import { framed, GrpcConnection } from "../../client/grpc-connection.ts";

const RESPONSE_LIMIT_MS = 300_000;

/** The methods that the cases call, with their services and the names of their requests. */
const METHODS = {
  Range: ["KV", "Range"],
  RangeStream: ["KV", "Range"],
  Put: ["KV", "Put"],
  DeleteRange: ["KV", "DeleteRange"],
  Txn: ["KV", "Txn"],
  Compact: ["KV", "Compaction"],
  LeaseGrant: ["Lease", "LeaseGrant"],
  LeaseRevoke: ["Lease", "LeaseRevoke"],
  LeaseKeepAlive: ["Lease", "LeaseKeepAlive"],
  LeaseTimeToLive: ["Lease", "LeaseTimeToLive"],
  HashKV: ["Maintenance", "HashKV"],
  Watch: ["Watch", "Watch"],
} as const;

type Method = keyof typeof METHODS;

function encode(method: Method, message: object): Buffer {
  return messageCodec(`etcdserverpb.${METHODS[method][1]}Request` as MessageName).encode(message);
}

function pathOf(method: Method): string {
  return `/etcdserverpb.${METHODS[method][0]}/${method}`;
}

/** A client of one member. Every call rejects unless its status is OK. */
export class StoreClient {
  readonly #url: string;
  readonly #grpc: GrpcConnection;

  constructor(url: string) {
    this.#url = url;
    const credentials = {} as ConstructorParameters<typeof GrpcConnection>[0]["credentials"];
    this.#grpc = new GrpcConnection({
      endpoints: [url],
      credentials,
      connections: 1,
      timeoutMs: RESPONSE_LIMIT_MS,
    });
  }

  /** Resolves with the bytes of the response. */
  async call(method: Method, message: object): Promise<Buffer> {
    const { code, body } = await this.#grpc.call(pathOf(method), encode(method, message));
    if (code !== 0) throw new Error(`${method} ended with code ${code}`);
    return body;
  }

  /** As `call`, but drops the response. */
  send(method: Method, message: object): Promise<void> {
    return new Promise((resolve, reject) => {
      const stream = this.#grpc.open(0, pathOf(method));
      let status: unknown;
      const noteStatus = (headers: Record<string, unknown>): void => {
        status = headers["grpc-status"];
      };
      stream.on("response", noteStatus).on("trailers", noteStatus).on("error", reject).resume();
      stream.on("close", () =>
        status === "0" ? resolve() : reject(new Error(`${method} ended with code ${status}`)),
      );
      stream.setTimeout(RESPONSE_LIMIT_MS, () => stream.close());
      stream.end(framed(encode(method, message)));
    });
  }

  /** Resolves when the watch is created; `events` when its first message of events has come whole. */
  watch(create_request: object): Promise<{ readonly events: Promise<void> }> {
    const stream = this.#grpc.open(0, pathOf("Watch"));
    const [created, events] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    const awaited = [created, events];
    let head: Buffer = Buffer.alloc(0);
    let left = 0;
    stream.on("data", (chunk: Buffer) => {
      for (let rest = chunk; rest.length > 0; ) {
        const taken = Math.min(rest.length, left || 5 - head.length);
        if (left === 0) head = Buffer.concat([head, rest.subarray(0, taken)]);
        else if (left === taken) awaited.shift()?.resolve();
        left = head.length === 5 ? head.readUInt32BE(1) : Math.max(0, left - taken);
        if (head.length === 5) head = Buffer.alloc(0);
        rest = rest.subarray(taken);
      }
      if (awaited.length === 0) stream.close();
    });
    stream.on("error", () => stream.close()).setTimeout(RESPONSE_LIMIT_MS, () => stream.close());
    stream.on("close", () => awaited.shift()?.reject(new Error("the watch ended without events")));
    stream.write(framed(encode("Watch", { create_request })));
    return created.promise.then(() => ({ events: events.promise }));
  }

  /** A call of the JSON gateway, whose response is dropped. */
  post(path: string, body: object): Promise<void> {
    return new Promise((resolve, reject) => {
      const sent = request(`${this.#url}/v3/${path}`, { method: "POST", agent: false }, (response) => {
        if (response.statusCode !== 200) reject(new Error(`${path} ended with ${response.statusCode}`));
        response.on("end", resolve).on("error", reject).resume();
      });
      sent.on("error", reject).end(JSON.stringify(body));
    });
  }

  close(): void {
    this.#grpc.close();
  }
}
