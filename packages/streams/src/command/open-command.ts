/** The client side of exec and attach over SPDY: opens the streams that the server expects. */
import type { SpdyConnection } from "../spdy/spdy-connection.ts";
import type { SpdyStream } from "../spdy/spdy-stream.ts";
import { type CommandOptions, STREAM_TYPE_HEADER } from "./command-streams.ts";

/** Streams of a command that runs elsewhere. */
export interface OpenedCommand {
  readonly error: SpdyStream;
  readonly stdin: SpdyStream | undefined;
  readonly stdout: SpdyStream | undefined;
  readonly stderr: SpdyStream | undefined;
  readonly resize: SpdyStream | undefined;
}

/** Opens them in the order that all server versions expect; rejects if the server resets one. */
export async function openCommand(
  connection: SpdyConnection,
  options: CommandOptions,
): Promise<OpenedCommand> {
  const open = (type: string, isWanted = true): Promise<SpdyStream> | undefined =>
    isWanted ? connection.open({ [STREAM_TYPE_HEADER]: type }) : undefined;
  const error = await open("error")!;
  error.end();
  return {
    error,
    stdin: await open("stdin", options.stdin),
    stdout: await open("stdout", options.stdout),
    stderr: await open("stderr", options.stderr && !options.tty),
    resize: await open("resize", options.tty),
  };
}
