/**
 * --goaway-chance: randomly sends GOAWAY on HTTP/2 connections, so that clients behind a load balancer
 * rebalance over members that have restarted. Requests in flight continue.
 */
import type { TLSSocket } from "node:tls";
import type { Random } from "@quorate/base";
import type { Exchange } from "../exchange.ts";
import type { Filter } from "./filter.ts";

/** Closes the connections of a fraction of all requests. */
export class GoawayFilter implements Filter {
  readonly #chance: number;
  readonly #random: Random;

  /** `chance`: 0 to 1. */
  constructor(chance: number, random: Random) {
    this.#chance = chance;
    this.#random = random;
  }

  apply({ request }: Exchange): void {
    const isHttp2 = (request.socket as TLSSocket).alpnProtocol === "h2";
    if (isHttp2 && this.#random.next() < this.#chance) request.closeConnection();
  }
}
