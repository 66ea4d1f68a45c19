/** The state machine stalls on one large request, for longer than a lease that is renewed meanwhile. */
import type { Operator } from "./operator.ts";

const TTL_SECONDS = 3;
const RENEW_MS = 1000;

/** A large write stalls every member when it applies it; a large read stalls the leader alone. */
export async function stalledApply(operator: Operator): Promise<void> {
  const { cluster, random } = operator;
  for (const isWrite of [true, false, true]) {
    const roles = await operator.roles();
    if (!roles) return;
    const { leader, followers } = roles;
    const lease = await operator.grant(leader, TTL_SECONDS);
    if (lease === undefined) continue;
    const renewsAt = operator.choose([leader, leader, followers[0]!]);
    const renew = () => {
      void operator.keepAlive(renewsAt, lease);
      renewal = cluster.loop.after(RENEW_MS, renew);
    };
    let renewal = cluster.loop.after(0, renew);
    await operator.sleep(1000 + random.int(RENEW_MS));
    // The successor of a leader that stalls alone can't tell it from a dead one: it keeps a lease for its TTL
    // and an election timeout, and the client has to renew at another member by then.
    const stallMs = 2400 + random.int(isWrite ? 3000 : 1000);
    if (isWrite) {
      const key = `stall/${lease}`;
      cluster.stalls.set(key, stallMs);
      await operator.call(leader, "KV/Put", { key: Buffer.from(key) });
    } else leader.life?.pause(stallMs);
    await operator.sleep(stallMs + 2000);
    const { response, error = "it is gone" } = await operator.keepAlive(renewsAt, lease);
    const message = `after a stall of ${stallMs} ms, a renewed lease of ${TTL_SECONDS} s: ${error}`;
    operator.expect("a renewed lease never expires", !!response, message);
    renewal.cancel();
  }
}
