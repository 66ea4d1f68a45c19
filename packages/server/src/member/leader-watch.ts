/**
 * Tracks the Raft leader as the replica reports it. That decides which member runs the controllers, and is
 * passed on by name to the log and the supervisor.
 */
import type { Leadership } from "@quorate/controllers";
import type { RunningReplica } from "@quorate/store-server/start-replica";

/** The last reported leader; notifies listeners of every change. */
export class LeaderWatch implements Leadership {
  readonly #named: (leader: string | undefined) => void;
  readonly #listeners = new Set<() => void>();
  #replica: RunningReplica | undefined;
  #leader = 0n;
  #name: string | undefined;

  /** `named` is called for every change once the leader's name is known. */
  constructor(named: (leader: string | undefined) => void) {
    this.#named = named;
  }

  /** The name of the member that leads; undefined where none is known. */
  get leader(): string | undefined {
    return this.#name;
  }

  get isLeader(): boolean {
    return this.#replica !== undefined && this.#leader === this.#replica.id;
  }

  onChange(changed: () => void): () => void {
    this.#listeners.add(changed);
    return () => this.#listeners.delete(changed);
  }

  /** Called by the replica with the leader's ID; 0n: none. May be called before `follow`. */
  changed(leader: bigint): void {
    this.#leader = leader;
    for (const listener of this.#listeners) listener();
    void this.#tellName();
  }

  /** The replica has started, so member names can be resolved. */
  async follow(replica: RunningReplica): Promise<void> {
    this.#replica = replica;
    for (const listener of this.#listeners) listener();
    await this.#tellName();
  }

  async #tellName(): Promise<void> {
    const leader = this.#leader;
    let name: string | undefined;
    if (leader !== 0n) {
      const status = await this.#replica?.status().catch(() => undefined);
      if (!status || leader !== this.#leader) return;
      name = status.members.find(({ id }) => id === leader)?.name || leader.toString(16);
    }
    if (name === this.#name) return;
    this.#name = name;
    this.#named(name);
  }
}
