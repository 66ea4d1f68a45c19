/** An LRU pool of proxy backends, each with its connections. */

import { BoundedCache } from "@quorate/base";
import { type FileDescriptors, processDescriptors } from "@quorate/base/file-descriptors";
import { Backend } from "./backend.ts";
import type { BackendAddress } from "./backend-address.ts";

/**
 * Bound: beyond it the least recently used one is closed, once its requests have ended. A scraper visits all
 * nodes in turn, so no connection is reused unless all fit. Idle ones must leave file descriptors for others.
 */
function backendsMax({ clientsMax }: FileDescriptors): number {
  return Math.min(Math.max(Math.floor(clientsMax / 16), 256), 5_000);
}

/** A custom dial function; undefined: direct TCP. */
export type Connect = (host: string, port: number) => ReturnType<NonNullable<BackendAddress["connect"]>>;

/** One instance per server. */
export class BackendPool {
  readonly #connect: Connect | undefined;
  readonly #backends: BoundedCache<string, Backend>;

  constructor(connect?: Connect, descriptors: FileDescriptors = processDescriptors()) {
    this.#connect = connect;
    this.#backends = new BoundedCache(backendsMax(descriptors), (backend) => backend.retire());
  }

  /** Equal addresses share a backend. Throws where certificate, key or CA can't be read. */
  of(address: Omit<BackendAddress, "connect">): Backend {
    const key = JSON.stringify(address);
    const connect = this.#connect;
    const { host, port } = address;
    const known = this.#backends.get(key);
    const backend =
      known ?? new Backend(connect ? { ...address, connect: () => connect(host, port) } : address);
    this.#backends.set(key, backend);
    return backend;
  }

  /** Ends all connections. */
  close(): void {
    for (const backend of this.#backends.values()) backend.close();
    this.#backends.clear();
  }
}
