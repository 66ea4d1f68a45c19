/**
 * `peers.json`: the peer URLs of the other members. The membership is part of the applied state, so a member
 * whose state is damaged needs them from elsewhere to rebuild it; its flags may name members that are long
 * gone.
 */
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { messageOf } from "@quorate/base";
import { isIntact, parseJsonObject, withChecksum } from "@quorate/disk";
import { writeFileAtomically } from "@quorate/host/write-file-atomically";
import type { Peer } from "@quorate/replica";

/** The file of one data directory. */
export class PeersFile {
  readonly #path: string;
  readonly #note: (line: string) => void;
  #urls: readonly string[] | undefined;
  #writing: Promise<void> = Promise.resolve();

  private constructor(path: string, urls: readonly string[] | undefined, note: (line: string) => void) {
    this.#path = path;
    this.#urls = urls;
    this.#note = note;
  }

  /** An absent or damaged file is rewritten by the next `update`. */
  static async read(dataDir: string, note: (line: string) => void): Promise<PeersFile> {
    const path = join(dataDir, "peers.json");
    const fields = await readFile(path).then(parseJsonObject, () => undefined);
    const urls = fields && isIntact(fields, []) ? (fields.urls as string[] | undefined) : undefined;
    return new PeersFile(path, urls, note);
  }

  /** Undefined if unknown; empty in a single-member cluster. */
  get urls(): readonly string[] | undefined {
    return this.#urls;
  }

  /** Writes the file in the background if the URLs have changed. */
  update(peers: readonly Peer[]): void {
    const urls = peers.flatMap((peer) => peer.urls).sort();
    if (urls.join() === this.#urls?.join()) return;
    this.#urls = urls;
    const content = `${JSON.stringify(withChecksum({ urls }))}\n`;
    this.#writing = this.#writing
      .then(() => writeFileAtomically(this.#path, content, 0o600))
      .catch((error: unknown) => this.#note(`${this.#path} can't be written: ${messageOf(error)}`));
  }

  /** Resolves when nothing is left to be written. */
  written(): Promise<void> {
    return this.#writing;
  }
}
