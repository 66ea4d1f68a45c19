/**
 * Lets a connected socket read into memory of its user. As a stream it allocates a buffer, and takes a tick,
 * for each record of TLS. Node has the option `onread` against that, but only for sockets that are yet to
 * connect: this sets what the option would have set, where this Node has it under the known names.
 */
import { Socket } from "node:net";
import type { Duplex } from "node:stream";

/** Takes the place of a socket's `data` events. */
export interface SocketReader {
  /** Where the next bytes go; never empty. Asked at the start and behind each `filled`. */
  room(): Buffer;
  /** So many bytes stand at the beginning of the room. Of TLS a few records may come behind a `pause()`. */
  filled(bytes: number): void;
}

interface Inside {
  readonly _handle?: { useUserBuffer?(buffer: Buffer): void } | null;
  [slot: symbol]: unknown;
}

/** False where nothing was changed and `data` events go on: not such a socket, or one with unread bytes. */
export function readInto(socket: Duplex, reader: SocketReader): boolean {
  if (!(socket instanceof Socket) || socket.readableLength > 0) return false;
  const inside = socket as unknown as Inside;
  const slots = Object.getOwnPropertySymbols(socket);
  const [buffer, callback, generator] = ["kBuffer", "kBufferCb", "kBufferGen"].map((name) =>
    slots.find((slot) => slot.description === name && inside[slot] === null),
  );
  if (!buffer || !callback || !generator || !inside._handle?.useUserBuffer) return false;
  const first = reader.room();
  inside[buffer] = first;
  inside[callback] = (bytes: number) => reader.filled(bytes);
  inside[generator] = () => reader.room();
  inside._handle.useUserBuffer(first);
  socket.resume();
  return true;
}
