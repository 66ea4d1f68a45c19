/** The default field manager, from the User-Agent: `kubectl/v1.37.2 (linux/amd64)` -> `kubectl`. */

const NAME_BYTES_MAX = 128;
const PLAIN = /^[ -~]*$/;
const PRINTABLE = /^[\p{L}\p{M}\p{N}\p{P}\p{S} ]$/u;

/** The part before the first slash, without unprintable characters; may be "". */
export function userAgentName(userAgent: string | undefined): string {
  if (userAgent === undefined) return "";
  const slash = userAgent.indexOf("/");
  const name = slash < 0 ? userAgent : userAgent.slice(0, slash);
  if (name.length <= NAME_BYTES_MAX && PLAIN.test(name)) return name;
  let short = "";
  let bytes = 0;
  for (const char of name) {
    if (!PRINTABLE.test(char)) continue;
    bytes += Buffer.byteLength(char);
    if (bytes > NAME_BYTES_MAX) break;
    short += char;
  }
  return short;
}
