/** Counts the requests of all WebhookClients of this process, for metrics. */
import { messageOf } from "@quorate/base";

/** The requests of one method to one host that had one outcome. */
export interface RequestCount {
  /** The HTTP status, or `<error>` where there was no response. */
  readonly code: string;
  readonly method: string;
  readonly host: string;
  count: number;
}

/** Bound: distinct counts; webhook configurations can name any host. */
const COUNTS_MAX = 2_000;

const requests = new Map<string, RequestCount>();
const certificates = { missingSan: 0, insecureSha1: 0 };

/** The counts as they are now. */
export function clientCounts(): Readonly<typeof certificates> & {
  readonly requests: readonly RequestCount[];
} {
  return { ...certificates, requests: [...requests.values()] };
}

/** Counts a request; `code` as in RequestCount. */
export function countRequest(host: string, method: string, code: number | "<error>"): void {
  const key = `${code} ${method} ${host}`;
  const known = requests.get(key);
  if (known !== undefined) known.count++;
  else if (requests.size < COUNTS_MAX) requests.set(key, { code: String(code), method, host, count: 1 });
}

/** Counts a request that got no response, and why if the server's certificate is outdated. */
export function countFailure(host: string, method: string, error: unknown): void {
  countRequest(host, method, "<error>");
  const message = messageOf(error);
  if (message.includes("legacy Common Name")) certificates.missingSan++;
  // OpenSSL's message for a certificate that is signed with SHA-1.
  if (message.includes("digest algorithm too weak")) certificates.insecureSha1++;
}
