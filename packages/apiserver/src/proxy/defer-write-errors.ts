/**
 * Lets a connection be read to its end after a write has failed. A command may exit while its input is still
 * being sent. Node would destroy the socket at the failed write, with the output and exit status unread.
 */
import type { Duplex } from "node:stream";

type Written = (error?: Error | null) => void;

/** From the first failure on, writes are dropped until all has been read; then they fail. */
export function deferWriteErrors(socket: Duplex): void {
  let failure: Error | undefined;
  const attempt = (write: (written: Written) => void, done: Written): void => {
    const settle: Written = (error) => {
      failure ??= error ?? undefined;
      done(socket.readableEnded ? failure : undefined);
    };
    if (failure === undefined) write(settle);
    else settle();
  };
  const write = socket._write.bind(socket);
  socket._write = (chunk, encoding, done) => attempt((written) => write(chunk, encoding, written), done);
  const writev = socket._writev?.bind(socket);
  if (writev) socket._writev = (chunks, done) => attempt((written) => writev(chunks, written), done);
}
