/**
 * Shuffle sharding: deals each flow a hand of a level's queues by a hash of its name. Two flows rarely share
 * all their queues, so a flow that fills its own blocks almost no other. The hash and the dealing are
 * kube-apiserver's, so that the same flows share the same queues.
 *
 *   deck of 128, hand of 6:  flow a -> 14 73 119 26 8 90   flow b -> 2 73 54 111 30 7
 */
import { createHash } from "node:crypto";

/** Bound: what a hash of 64 bits gives without favouring some queues. */
export const ENTROPY_BITS_MAX = 60;

/** Bits of a hash that a hand uses up. */
export function entropyBits(queues: number, handSize: number): number {
  return Math.ceil(Math.log2(queues) * handSize);
}

/** The hash of a flow: of its FlowSchema's name and its distinguisher. */
export function hashFlow(schema: string, distinguisher: string): bigint {
  return createHash("sha256").update(`${schema}\0${distinguisher}`).digest().readBigUInt64LE(0);
}

/** `handSize` different numbers below `queues`; each digit of the hash draws one of those that are left. */
export function dealHand(hash: bigint, queues: number, handSize: number): readonly number[] {
  const hand: number[] = [];
  const drawn: number[] = [];
  let rest = hash;
  for (let left = queues; left > queues - handSize; left--) {
    let card = Number(rest % BigInt(left));
    rest /= BigInt(left);
    // `drawn` is in ascending order: the card counts only what is still in the deck.
    let place = 0;
    while (place < drawn.length && card >= drawn[place]!) {
      card++;
      place++;
    }
    drawn.splice(place, 0, card);
    hand.push(card);
  }
  return hand;
}
