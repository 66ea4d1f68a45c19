/**
 * Name resolution as `dns.lookup` does it: getaddrinfo(3) blocks a thread, can't be cancelled, and libuv
 * gives it two of its four threads. So lookups that get no response hold up all others of their process.
 */
import type { LookupAddress } from "node:dns";
import { isIP, type LookupFunction } from "node:net";
import type { MemberId } from "@quorate/raft";
import type { Life } from "./life.ts";
import { socketError } from "./sim-socket.ts";

const THREADS = 2;
/** glibc's defaults: two attempts of five seconds. */
const TIMEOUT_MS = 10_000;
/** Of a query to the name server, as the product sets it. */
const QUERY_TIMEOUT_MS = 2000;
const HEALTHY_MS = 0.3;

/** The IP address of a member's machine. */
export function addressOf(id: MemberId): string {
  return `10.0.0.${id}`;
}

/** The member that a host name or an IP address belongs to. */
export function memberAt(host: string): MemberId {
  return BigInt(/\d+$/.exec(host)![0]);
}

/** The name server of the cluster; its faults change at any time. */
export class SimDns {
  /** How long each response takes. */
  delayMs = HEALTHY_MS;
  /** Every lookup ends in SERVFAIL. */
  isFailing = false;
  /** Members whose names get no response. */
  readonly unanswered = new Set<MemberId>();

  heal(): void {
    this.delayMs = HEALTHY_MS;
    this.isFailing = false;
    this.unanswered.clear();
  }

  /** A query straight to the name server, which takes no thread. */
  async query(life: Life, host: string): Promise<readonly LookupAddress[]> {
    const isLate = this.unanswered.has(memberAt(host)) || this.delayMs > QUERY_TIMEOUT_MS;
    const { isFailing } = this;
    await life.sleep(isLate ? QUERY_TIMEOUT_MS : this.delayMs);
    if (isLate || isFailing) throw socketError(isLate ? "ETIMEOUT" : "ESERVFAIL", "queryA");
    return [{ address: addressOf(memberAt(host)), family: 4 }];
  }

  /** `dns.lookup` for one process. */
  resolverOf(life: Life): LookupFunction {
    const waiting: (() => void)[] = [];
    let running = 0;
    const startNext = (): void => {
      if (running < THREADS) waiting.shift()?.();
    };
    return (host, options, done) => {
      const found = (address: string): void =>
        options.all ? done(null, [{ address, family: 4 }]) : done(null, address, 4);
      if (isIP(host)) {
        life.after(0, () => found(host));
        return;
      }
      waiting.push(() => {
        running++;
        const isUnanswered = this.unanswered.has(memberAt(host));
        const fails = isUnanswered || this.isFailing;
        life.after(isUnanswered ? TIMEOUT_MS : this.delayMs, () => {
          running--;
          startNext();
          if (fails) done(socketError("EAI_AGAIN", "getaddrinfo"), "");
          else found(addressOf(memberAt(host)));
        });
      });
      startNext();
    };
  }
}
