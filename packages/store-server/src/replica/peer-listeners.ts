/** A member with the default peer URL, on loopback, listens wherever the membership puts it. */
import { messageOf } from "@quorate/base";
import { parsePeerUrl, type Replica, type SocketPeerTransport } from "@quorate/replica";

/** The addresses that one transport listens on. */
export class PeerListeners {
  readonly #transport: SocketPeerTransport;
  readonly #urls: Set<string>;
  readonly #note: (line: string) => void;

  constructor(transport: SocketPeerTransport, urls: readonly string[], note: (line: string) => void) {
    this.#transport = transport;
    this.#urls = new Set(urls);
    this.#note = note;
  }

  /** Starts to listen on those of the member's peer URLs that are new. A failure is logged. */
  follow(replica: Replica): void {
    for (const url of replica.state.membership.find(replica.id)?.peerUrls ?? []) {
      if (!this.#urls.has(url)) void this.#listen(url);
    }
  }

  async #listen(url: string): Promise<void> {
    this.#urls.add(url);
    try {
      await this.#transport.listenOn(parsePeerUrl(url));
      this.#note(`listening for peers on ${url}`);
    } catch (error) {
      this.#urls.delete(url);
      this.#note(`can't listen for peers on ${url}: ${messageOf(error)}`);
    }
  }
}
