/**
 * Lets a connected socket read into memory of its user. As a stream it allocates a buffer, and takes a tick,
 * for each record of TLS. Node has the option `onread` against that, but only for sockets that are yet to
 * connect: this sets what the option would have set, where this Node has it under the known names.
 */
import { Socket } from "node:net";
import type { Duplex } from "node:stream";

/** Takes the place of a socket's `data` events. */
export interface SocketReader {
  /** The buffer for the next bytes; never empty. Called at the start and after each `filled`. */
  room(): Buffer;
  /** This many bytes were read into the buffer. With TLS a few records may follow a `pause()`. */
  filled(bytes: number): void;
}

interface Inside {
  readonly _handle?: { useUserBuffer?(buffer: Buffer): void } | null;
  [slot: symbol]: unknown;
}

/** False if nothing was changed and `data` events go on: not such a socket, or one with unread bytes. */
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

/** Shared by the sockets of this thread: its bytes are copied before the next read. */
let scratch: Buffer | undefined;

/**
 * Makes the `data` events of a socket that has many small reads cheaper. Their chunks are slices of Node's
 * buffer pool then, so they should not be kept for long.
 */
export function readIntoPool(socket: Socket): void {
  const room = scratch ?? Buffer.allocUnsafeSlow(64 << 10);
  scratch = room;
  const filled = (bytes: number): void => {
    const chunk = Buffer.allocUnsafe(bytes);
    room.copy(chunk, 0, 0, bytes);
    socket.emit("data", chunk);
  };
  readInto(socket, { room: () => room, filled });
}
