/** Terminal resize events: a sequence of JSON objects on their own stream. */
import type { Readable } from "node:stream";

/** In characters. */
export interface TerminalSize {
  readonly width: number;
  readonly height: number;
}

/** Bound: an object that does not end. */
const SIZE_CHARS_MAX = 4096;

/** Calls `listener` with each size received; invalid ones are skipped. */
export function readSizes(stream: Readable, listener: (size: TerminalSize) => void): void {
  let text = "";
  stream.on("data", (piece: Buffer) => {
    text += piece.toString("latin1");
    for (let end = text.indexOf("}"); end >= 0; end = text.indexOf("}")) {
      const size = readSize(text.slice(0, end + 1));
      text = text.slice(end + 1);
      if (size !== undefined) listener(size);
    }
    if (text.length > SIZE_CHARS_MAX) text = "";
  });
}

/** As `readSizes` reads it. */
export function sizeText({ width, height }: TerminalSize): string {
  return `${JSON.stringify({ Width: width, Height: height })}\n`;
}

function readSize(text: string): TerminalSize | undefined {
  const width = /"width"\s*:\s*(\d{1,5})\b/i.exec(text)?.[1];
  const height = /"height"\s*:\s*(\d{1,5})\b/i.exec(text)?.[1];
  return width && height ? { width: Number(width), height: Number(height) } : undefined;
}
