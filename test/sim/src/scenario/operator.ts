/**
 * What scenarios are written with: stopping and starting members, calls through the etcd API, waiting, and
 * expectations of availability. Those are checked only where the scenario's fault is the only one; beside
 * other faults a scenario runs all the same, for the checkers of safety.
 */
import type { Random } from "@quorate/base";
import type { MemberPlan } from "../world/member-plan.ts";
import type { SimCluster } from "../world/sim-cluster.ts";
import type { CallResult } from "../world/sim-etcd-api.ts";
import type { SimMember } from "../world/sim-member.ts";

const POLL_MS = 50;
/** Bound: how long a client waits for a member, which itself gives a request up after 7 s. */
const CALL_MS = 10_000;

/** One operator of one cluster. */
export class Operator {
  readonly cluster: SimCluster;
  readonly random: Random;
  readonly plan: MemberPlan;
  #keys = 0;

  constructor(cluster: SimCluster, plan: MemberPlan) {
    this.plan = plan;
    this.cluster = cluster;
    this.random = cluster.random;
  }

  /** Reports a violation unless it `holds`, or other faults may explain it. */
  expect(checker: string, holds: boolean, message: string): void {
    if (this.cluster.profile.faults.size > 0) return;
    this.cluster.count(`checked: ${checker}`);
    if (!holds) this.cluster.report(checker, message);
  }

  sleep(ms: number): Promise<void> {
    return this.cluster.loop.sleep(ms);
  }

  /** Whether it came to hold within so long. */
  async until(holds: () => boolean | Promise<boolean>, ms: number): Promise<boolean> {
    const { loop } = this.cluster;
    for (const end = loop.now + ms; loop.now < end; await this.sleep(POLL_MS)) if (await holds()) return true;
    return false;
  }

  choose<Value>(values: readonly Value[]): Value {
    return values[this.random.int(Math.max(1, values.length))]!;
  }

  /** The leader and the other members that are ready, shuffled; undefined where there is no such majority. */
  async roles(): Promise<{ leader: SimMember; followers: SimMember[] } | undefined> {
    const { cluster } = this;
    const ready = () => cluster.serving.filter((member) => member.api?.isReady);
    const all = () => [...cluster.members.values()].filter(({ isGone, starts }) => !isGone && starts > 0);
    const isWhole = await this.until(() => !!cluster.leader && ready().length === all().length, 20_000);
    this.expect("progress", isWhole, `without a fault only ${ready().length} members are ready`);
    const { leader } = cluster;
    const others = ready().filter((member) => member !== leader);
    if (!leader || others.length < 2) return undefined;
    const followers = others.map((member) => ({ member, order: this.random.next() }));
    return { leader, followers: followers.sort((a, b) => a.order - b.order).map(({ member }) => member) };
  }

  /** The highest term of any member. */
  get term(): number {
    return Math.max(0, ...this.cluster.serving.map(({ replica }) => replica!.status().term));
  }

  /** A unary call with the client's timeout. */
  call<Response = Record<string, unknown>>(
    member: SimMember,
    method: string,
    request: object,
    token?: string,
  ): Promise<CallResult<Response>> {
    return this.#timed(member.api?.call<Response>(method, request, token));
  }

  /** Puts a key that was never used. */
  put(member: SimMember): Promise<CallResult> {
    return this.call(member, "KV/Put", { key: Buffer.from(`new/${++this.#keys}`), value: Buffer.from("v") });
  }

  /** A read of one key, for its header. */
  get(member: SimMember, serializable = false): Promise<CallResult<{ header: { revision: number } }>> {
    return this.call(member, "KV/Range", { key: Buffer.from("new/0"), serializable });
  }

  /** Undefined where the grant failed. */
  async grant(member: SimMember, ttlSeconds: number): Promise<bigint | undefined> {
    return (await this.call<{ ID: bigint }>(member, "Lease/LeaseGrant", { TTL: ttlSeconds })).response?.ID;
  }

  keepAlive(member: SimMember, lease: bigint): Promise<CallResult<number>> {
    return this.#timed(member.api?.keepAlive(lease));
  }

  /** Expects that a put of a new key through each of the members succeeds within so long. */
  async expectWrites(members: readonly SimMember[], ms: number, when: string): Promise<void> {
    const tries = members.map(async (member) => {
      let error: string | undefined;
      const put = async (): Promise<boolean> => {
        ({ error } = await this.put(member));
        return error === undefined;
      };
      const isTaken = await this.until(put, ms);
      const message = `${when}, member ${member.id} took no write for ${ms / 1000} s: ${error}`;
      this.expect("a healthy majority takes writes", isTaken, message);
    });
    await Promise.all(tries);
  }

  #timed<Response>(call: Promise<CallResult<Response>> | undefined): Promise<CallResult<Response>> {
    const { loop } = this.cluster;
    return new Promise((resolve) => {
      const error = call ? "context deadline exceeded" : "connection refused";
      const timeout = loop.after(call ? CALL_MS : 1, () => resolve({ error }));
      void call?.then((result) => {
        timeout.cancel();
        resolve(result);
      });
    });
  }
}
