/** One `quorate store` on loopback without a quota, which may take long to start. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { pause } from "../pause.ts";
import { usageOf } from "../process-tree.ts";
import { type ServerChild, startChild, untilReady } from "../targets/child.ts";
import { QUORATE_STORE } from "../targets/quorate-target.ts";

/** Bound: how long a start or a call may take. */
export const PATIENCE_MS = 3_600_000;
const LOOK_MS = 400;

/** A member over its lives. */
export class SizedMember {
  readonly name: string;
  readonly clientUrl: string;
  readonly peerUrl: string;
  readonly #folder: string;
  #child: ServerChild | undefined;

  /** It listens on `port` and the next. */
  constructor(name: string, folder: string, port: number) {
    this.name = name;
    this.#folder = folder;
    this.clientUrl = `http://127.0.0.1:${port}`;
    this.peerUrl = `http://127.0.0.1:${port + 1}`;
  }

  /** Resolves when `serves` does. `joined`: the member whose cluster this one joins. */
  async start(serves: () => Promise<boolean>, joined?: SizedMember): Promise<void> {
    const { name, clientUrl, peerUrl } = this;
    const cluster = (joined ? [joined, this] : [this]).map((one) => `${one.name}=${one.peerUrl}`);
    const flags = [
      ...["--name", name, "--data-dir", join(this.#folder, name), "--quota-backend-bytes=-1"],
      ...["--listen-client-urls", clientUrl, "--advertise-client-urls", clientUrl],
      ...["--listen-peer-urls", peerUrl, "--initial-advertise-peer-urls", peerUrl],
      ...["--initial-cluster", cluster.join(), "--initial-cluster-state", joined ? "existing" : "new"],
    ];
    const { program, args } = QUORATE_STORE;
    this.#child = startChild(program, [...args, ...flags], join(this.#folder, `${name}.log`));
    await untilReady(this.#child, `member ${name}`, PATIENCE_MS, () => pause(LOOK_MS).then(serves));
  }

  async stop(): Promise<void> {
    const child = this.#child;
    this.#child = undefined;
    await child?.stop();
  }

  get cpuMs(): number {
    return this.#child ? usageOf([this.#child.pid]).cpuMs : 0;
  }

  /** Resident memory; on Linux without the tables that LevelDB maps, which are the kernel's cache. */
  get memoryBytes(): number {
    if (!this.#child) return 0;
    const { pid } = this.#child;
    try {
      return 1024 * Number(/RssAnon:\s*(\d+)/.exec(readFileSync(`/proc/${pid}/status`, "latin1"))![1]);
    } catch {
      return usageOf([pid]).residentBytes;
    }
  }
}
