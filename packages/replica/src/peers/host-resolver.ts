/**
 * Resolves the host names of peers, so that a slow or dead name delays no other. getaddrinfo(3) can't be
 * cancelled and blocks one of the two threads that libuv allows it, for 10 s and more without a response. So:
 *
 * - A name has one lookup at a time, which all connection attempts share.
 * - While that is late or fails, the name's last addresses are used; without any, DNS is queried directly.
 *   A wrong address does no harm: the handshake names which member is meant.
 * - Names whose lookup has timed out take turns on one thread, and only when DNS responds for them again.
 */
import type { LookupAddress, LookupOptions } from "node:dns";
import type { LookupFunction } from "node:net";
import type { Clock } from "@quorate/base";
import type { HostNetwork } from "./host-network.ts";

/** How long an attempt waits for the system's resolver before it falls back. */
const LATE_MS = 100;
/** A lookup that fails after this long has timed out. */
const TIMED_OUT_MS = 1000;
/** A name that DNS never responds for is looked up this often anyway: /etc/hosts may have it by now. */
const RECHECK_MS = 60_000;

type Waiter = (error: NodeJS.ErrnoException | null, addresses: readonly LookupAddress[]) => void;

interface Name {
  readonly host: string;
  readonly options: LookupOptions;
  readonly waiters: Set<Waiter>;
  addresses: readonly LookupAddress[];
  /** A lookup runs, or waits for its turn. */
  isPending: boolean;
  /** The last lookup's error, if it timed out. */
  timeout: { readonly at: number; readonly error: NodeJS.ErrnoException } | undefined;
}

/** The resolver of one member. Bound: it keeps one record for each name that a peer has had. */
export class HostResolver {
  readonly #network: Pick<HostNetwork, "lookup" | "queryDns">;
  readonly #clock: Clock;
  readonly #names = new Map<string, Name>();
  /** Names that had timed out: the lookup of the first runs, the others wait. */
  readonly #turns: Name[] = [];

  constructor(network: Pick<HostNetwork, "lookup" | "queryDns">, clock: Clock) {
    this.#network = network;
    this.#clock = clock;
  }

  /** As `dns.lookup`, for the `lookup` option of a socket. */
  readonly lookup: LookupFunction = (host, options, done) => {
    const name = this.#nameOf(host, options);
    const waiter: Waiter = (error, addresses) => {
      if (!name.waiters.delete(waiter)) return;
      late.cancel();
      if (error) done(error, "");
      else if (options.all) done(null, [...addresses]);
      else done(null, addresses[0]!.address, addresses[0]!.family);
    };
    const late = this.#clock.setTimer(LATE_MS, () => this.#makeDo(name, waiter));
    name.waiters.add(waiter);
    const isResting =
      name.timeout && this.#network.queryDns && this.#clock.now() - name.timeout.at < RECHECK_MS;
    if (!isResting) this.#request(name);
  };

  #nameOf(host: string, options: LookupOptions): Name {
    let name = this.#names.get(host);
    if (!name) {
      name = { host, options, waiters: new Set(), addresses: [], isPending: false, timeout: undefined };
      this.#names.set(host, name);
    }
    return name;
  }

  #makeDo(name: Name, waiter: Waiter): void {
    const isKnown = name.addresses.length > 0;
    if (isKnown) waiter(null, name.addresses);
    if (isKnown && !name.timeout) return;
    this.#network.queryDns?.(name.host).then(
      (addresses) => {
        if (addresses.length > 0) waiter(null, addresses);
        // Also if DNS has no address: the system's resolver tries the search domains too.
        if (name.timeout) this.#request(name);
      },
      () => {
        if (name.timeout && !name.isPending) waiter(name.timeout.error, []);
      },
    );
  }

  #request(name: Name): void {
    if (name.isPending) return;
    name.isPending = true;
    if (!name.timeout || this.#turns.push(name) === 1) this.#run(name);
  }

  #run(name: Name): void {
    const begunAt = this.#clock.now();
    this.#network.lookup(name.host, { ...name.options, all: true }, (error, found) => {
      const at = this.#clock.now();
      name.isPending = false;
      name.timeout = error && at - begunAt >= TIMED_OUT_MS ? { at, error } : undefined;
      if (!error) name.addresses = found as LookupAddress[];
      else if (error.code === "ENOTFOUND") name.addresses = [];
      if (this.#turns[0] === name) {
        this.#turns.shift();
        if (this.#turns[0]) this.#run(this.#turns[0]);
      }
      for (const waiter of [...name.waiters])
        waiter(name.addresses.length > 0 ? null : error, name.addresses);
    });
  }
}
