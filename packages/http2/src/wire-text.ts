/**
 * UTF-8 in headers and request lines. Protocols read them as one character per byte (latin1), which garbles
 * UTF-8; but user and group names are UTF-8, as Go programs send and read them.
 */

const BEYOND_ASCII = /[\x80-\xff]/;

/** A string's UTF-8 bytes as one character each, the form in which connections write headers. */
export function wireText(text: string): string {
  return /[\x80-\uffff]/.test(text) ? Buffer.from(text.toWellFormed()).toString("latin1") : text;
}

/** Decodes bytes that were read as one character each; invalid UTF-8 becomes U+FFFD. */
export function readableText(latin1: string): string {
  return BEYOND_ASCII.test(latin1) ? Buffer.from(latin1, "latin1").toString() : latin1;
}
