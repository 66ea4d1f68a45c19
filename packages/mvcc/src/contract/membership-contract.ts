/** The contract suite of Membership, run on LocalMembership, on a replica and on its remote clients. */

import { type ContractAssertions, type ContractTest, codeOf } from "@quorate/base/contract-test";
import type { MemberStatus } from "../kv.ts";
import type { Membership } from "../membership.ts";

/** A cluster of one or more started voters, and its teardown. */
export interface MembershipHarness {
  readonly membership: Membership;
  /**
   * Starts a member that was added; resolves once it has caught up, to how it sees the cluster. Absent if the
   * harness can't.
   */
  readonly start?: (member: MemberStatus) => Promise<Membership>;
  close(): Promise<void>;
}

/** How the suite gets its clusters. */
export interface MembershipContractOptions {
  readonly test: ContractTest;
  readonly factory: () => Promise<MembershipHarness>;
  /** Whether the harness can start members. */
  readonly canStart?: boolean;
}

const NOBODY = 99n;
const url = (host: string) => `https://${host}.example:2380`;

/** A cluster that has just started may not have all its connections yet. */
async function patiently<Result>(change: () => Promise<Result>): Promise<Result> {
  for (;;) {
    try {
      return await change();
    } catch (error) {
      if ((error as { code?: string }).code !== "UNHEALTHY") throw error;
    }
  }
}

/** Declares the suite's tests. */
export function membershipContract({ test, factory, canStart }: MembershipContractOptions): void {
  const on =
    (body: (t: ContractAssertions, membership: Membership, harness: MembershipHarness) => Promise<void>) =>
    async (t: ContractAssertions): Promise<void> => {
      const harness = await factory();
      try {
        await body(t, harness.membership, harness);
      } finally {
        await harness.close();
      }
    };

  test(
    "a learner is added, moves, and goes, and each is seen at once",
    on(async (t, membership) => {
      const before = await membership.list(true);
      const added = await patiently(() => membership.add({ peerUrls: [url("a")], isLearner: true }));
      t.deepEqual([added.name, added.isLearner, added.peerUrls.join()], ["", true, url("a")]);
      const found = (await membership.list(false)).find(({ id }) => id === added.id);
      t.deepEqual([found?.name, found?.isLearner, found?.peerUrls.join()], ["", true, url("a")]);
      t.is((await membership.list(true)).length, before.length + 1);
      await membership.update(added.id, [url("b"), url("c")]);
      const moved = (await membership.list(false)).find(({ id }) => id === added.id);
      t.is(moved?.peerUrls.join(), `${url("b")},${url("c")}`);
      await membership.remove(added.id);
      t.deepEqual(
        (await membership.list(false)).map(({ id }) => id),
        before.map(({ id }) => id),
      );
      t.is(await codeOf(t, membership.update(added.id, [url("a")])), "MEMBER_NOT_FOUND");
      t.is(await codeOf(t, membership.remove(added.id)), "MEMBER_NOT_FOUND");
    }),
  );

  test(
    "a peer URL belongs to one member, whether by add, update or replace",
    on(async (t, membership) => {
      const first = await patiently(() => membership.add({ peerUrls: [url("a")], isLearner: true }));
      const second = await patiently(() => membership.add({ peerUrls: [url("b")], isLearner: true }));
      const taken = { peerUrls: [url("c"), url("a")], isLearner: true };
      t.is(await codeOf(t, membership.add(taken)), "PEER_URL_EXISTS");
      t.is(await codeOf(t, membership.update(second.id, taken.peerUrls)), "PEER_URL_EXISTS");
      t.is(await codeOf(t, membership.replace(second.id, taken)), "PEER_URL_EXISTS");
      // A member may keep its own URLs, and its replacement may take them.
      await membership.update(first.id, taken.peerUrls);
      const next = await membership.replace(first.id, taken);
      t.true(next.id !== first.id);
      const ids = (await membership.list(false)).map(({ id }) => id);
      t.deepEqual([ids.includes(first.id), ids.includes(next.id)], [false, true]);
    }),
  );

  test(
    "an invalid peer URL is rejected",
    on(async (t, membership) => {
      const [member] = await membership.list(false);
      for (const peerUrls of [[], ["a.example"], ["ftp://a.example"], ["https://a.example/path"]]) {
        t.is(await codeOf(t, membership.add({ peerUrls, isLearner: true })), "BAD_MEMBER_URLS");
        t.is(await codeOf(t, membership.update(member!.id, peerUrls)), "BAD_MEMBER_URLS");
        t.is(
          await codeOf(t, membership.replace(member!.id, { peerUrls, isLearner: true })),
          "BAD_MEMBER_URLS",
        );
      }
    }),
  );

  test(
    "a change of an unknown member, or one of the wrong kind, is rejected",
    on(async (t, membership) => {
      const [voter] = await membership.list(true);
      const learner = await patiently(() => membership.add({ peerUrls: [url("a")], isLearner: true }));
      t.is(await codeOf(t, membership.remove(NOBODY)), "MEMBER_NOT_FOUND");
      t.is(await codeOf(t, membership.promote(NOBODY)), "MEMBER_NOT_FOUND");
      t.is(await codeOf(t, membership.update(NOBODY, [url("b")])), "MEMBER_NOT_FOUND");
      const late = { peerUrls: [url("b")], isLearner: true };
      t.is(await codeOf(t, membership.replace(NOBODY, late)), "MEMBER_NOT_FOUND");
      t.is(await codeOf(t, membership.promote(voter!.id)), "NOT_A_LEARNER");
      t.is(await codeOf(t, membership.promote(learner.id)), "LEARNER_NOT_READY");
      t.is(await codeOf(t, membership.moveLeader(learner.id)), "BAD_LEADER_TRANSFEREE");
    }),
  );

  if (!canStart) return;

  test(
    "a learner that has caught up is promoted, may lead, and then another may go",
    on(async (t, membership, { start }) => {
      const [old] = await membership.list(true);
      const added = await patiently(() => membership.add({ peerUrls: [url("a")], isLearner: true }));
      const started = await start!(added);
      await membership.promote(added.id);
      t.is((await membership.list(false)).find(({ id }) => id === added.id)?.isLearner, false);
      t.is(await codeOf(t, membership.promote(added.id)), "NOT_A_LEARNER");
      await membership.moveLeader(added.id);
      await patiently(() => membership.remove(old!.id));
      t.false((await started.list(true)).some(({ id }) => id === old!.id));
    }),
  );
}
