/** The contract suite of PeerTransport, run over sockets and over the in-memory implementation. */
import { setTimeout as delay } from "node:timers/promises";
import { b, type ContractAssertions, type ContractTest, codeOf, text } from "@quorate/base/contract-test";
import type { MemberId } from "@quorate/raft";
import type { PeerHandlers, PeerMessage, PeerTransport, SnapshotHead } from "../peers/peer-transport.ts";

/** Two members that have not been started. */
export interface PeerTransportHarness {
  /** By their ids, with the URLs where the other finds each. */
  readonly ends: readonly [TransportEnd, TransportEnd];
}

/** One member's transport; the suite closes it. */
export interface TransportEnd {
  readonly id: MemberId;
  readonly transport: PeerTransport;
  /** Known once the transport was started. */
  readonly urls: () => readonly string[];
}

/** How the suite gets its members. */
export interface PeerTransportContractOptions {
  readonly test: ContractTest;
  readonly factory: () => Promise<PeerTransportHarness>;
}

const LOOK_MS = 5;

/** A started member that records what it receives. */
interface Listener extends TransportEnd {
  readonly heard: PeerMessage[];
  readonly events: string[];
  readonly handlers: { -readonly [Name in keyof PeerHandlers]: PeerHandlers[Name] };
}

function listen(end: TransportEnd): Listener {
  const heard: PeerMessage[] = [];
  const events: string[] = [];
  const handlers: Listener["handlers"] = {
    receive: (_from, messages) => heard.push(...messages),
    lost: (member) => events.push(`lost ${member}`),
    unreachable: (member) => events.push(`unreachable ${member}`),
    snapshot: async () => {},
    describe: () => ({ clusterId: 1n, members: [] }),
    isRemoved: () => false,
    refused: (by, refusal) => events.push(`refused by ${by}: ${refusal}`),
  };
  end.transport.start(handlers);
  return { ...end, heard, events, handlers };
}

async function until(holds: () => boolean): Promise<void> {
  while (!holds()) await delay(LOOK_MS);
}

function call(sequence: number, bytes = 10): PeerMessage {
  return { kind: "ask", session: 1, sequence, body: Buffer.alloc(bytes, sequence) };
}

const sequences = (messages: readonly PeerMessage[]): number[] =>
  messages.map((message) => (message.kind === "ask" ? message.sequence : 0));

/** Declares the suite's tests. */
export function peerTransportContract({ test, factory }: PeerTransportContractOptions): void {
  const between =
    (body: (t: ContractAssertions, a: Listener, c: Listener) => Promise<void>) =>
    async (t: ContractAssertions): Promise<void> => {
      const [a, c] = (await factory()).ends.map(listen) as [Listener, Listener];
      a.transport.setPeers([{ id: c.id, urls: c.urls() }]);
      c.transport.setPeers([{ id: a.id, urls: a.urls() }]);
      try {
        await until(() => a.transport.isConnected(c.id) && c.transport.isConnected(a.id));
        await body(t, a, c);
      } finally {
        await Promise.all([a.transport.close(), c.transport.close()]);
      }
    };
  const head = (from: MemberId, to: MemberId): SnapshotHead => {
    const conf = { voters: [from, to], votersOutgoing: [], learners: [], learnersNext: [], autoLeave: false };
    const meta = { index: 5, term: 2, conf };
    return { message: { type: "snap", from, to, term: 2, snapshot: meta }, meta };
  };
  async function* chunks(): AsyncGenerator<Uint8Array> {
    for (const part of ["one ", "state ", "in parts"]) yield b(part);
  }

  test(
    "messages arrive whole and in order, both ways",
    between(async (t, a, c) => {
      const all = Array.from({ length: 50 }, (_, at) => call(at + 1, at * 1000));
      t.true(a.transport.send(c.id, all.slice(0, 20)));
      t.true(a.transport.send(c.id, all.slice(20)));
      t.true(c.transport.send(a.id, all.slice(0, 3)));
      await until(() => c.heard.length === 50 && a.heard.length === 3);
      t.deepEqual(sequences(c.heard), sequences(all));
      t.is((c.heard[49] as PeerMessage & { kind: "ask" }).body.length, 49_000);
    }),
  );

  test(
    "a snapshot arrives with its header, and its sender is notified when it was consumed",
    between(async (t, a, c) => {
      const parts: Uint8Array[] = [];
      let taken: SnapshotHead | undefined;
      c.handlers.snapshot = async (_from, received, state) => {
        taken = received;
        for await (const part of state) parts.push(part);
      };
      await a.transport.sendSnapshot(c.id, head(a.id, c.id), chunks());
      t.deepEqual([taken?.meta.index, taken?.meta.conf.voters.length], [5, 2]);
      t.is(text(Buffer.concat(parts)), "one state in parts");
    }),
  );

  test(
    "the sender of a snapshot that can't be consumed gets an error",
    between(async (t, a, c) => {
      c.handlers.snapshot = async () => {
        throw new Error("no room");
      };
      const outcome = a.transport.sendSnapshot(c.id, head(a.id, c.id), chunks());
      t.is(
        await outcome.then(
          () => "taken",
          () => "refused",
        ),
        "refused",
      );
    }),
  );

  test(
    "the end of a member is noticed, and what is sent to it then is known to be lost",
    between(async (t, a, c) => {
      await c.transport.close();
      await until(() => a.events.includes(`lost ${c.id}`) && !a.transport.isConnected(c.id));
      t.false(a.transport.send(c.id, [call(1)]));
      t.true(a.events.includes(`unreachable ${c.id}`));
      const outcome = a.transport.sendSnapshot(c.id, head(a.id, c.id), chunks());
      t.true((await codeOf(t, outcome)) !== undefined);
    }),
  );
}
