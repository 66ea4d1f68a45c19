/** The byte limit of free text, which clients cut to fit it, perhaps inside a character. */

/**
 * Deviation: U+FFFD counts as one byte, not three. In protobuf kube-apiserver keeps and counts bytes that are
 * not UTF-8; here they have been replaced.
 */
export function exceedsBytes(text: string, bytesMax: number): boolean {
  return Buffer.byteLength(text) > bytesMax && Buffer.byteLength(text.replaceAll("\ufffd", "?")) > bytesMax;
}
