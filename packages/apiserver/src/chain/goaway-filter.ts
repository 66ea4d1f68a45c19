/**
 * Ends a connection now and then, so that clients of a load balancer spread over members that have come back:
 * HTTP/2 clients are told to take their next request elsewhere (GOAWAY), and what is under way goes on.
 */
import type { Random } from "@quorate/base";
import type { Exchange } from "../exchange.ts";
import type { Filter } from "./filter.ts";

/** Closes the connections of a part of all requests. */
export class GoawayFilter implements Filter {
  readonly #chance: number;
  readonly #random: Random;

  /** `chance`: 0 to 1. */
  constructor(chance: number, random: Random) {
    this.#chance = chance;
    this.#random = random;
  }

  apply({ request }: Exchange): void {
    if (this.#random.next() < this.#chance) request.closeConnection();
  }
}
