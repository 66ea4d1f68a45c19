/** Asks an issuer of tokens for a document. An answer is bounded in time and size. */
import { type RequestOptions, request } from "node:https";
import type { ConnectionOptions } from "node:tls";
import {
  addressOf,
  type Connect,
  checkSubjectAltNames,
  connectByHttp,
  contextOf,
  findProxy,
  systemContext,
} from "@quorate/webhook";

/** How an issuer is reached. */
export interface IssuerRoute {
  /** PEM of who vouches for it; Node's and the machine's authorities where absent. */
  readonly authority?: string | undefined;
  /** Through the egress proxy; where absent, directly or through HTTPS_PROXY. */
  readonly connect?: Connect | undefined;
}

/** How an issuer is asked. */
export interface HttpsGetOptions extends IssuerRoute {
  /** Shown as a bearer token, to the host of the URL and those below it alone. */
  readonly token?: string;
}

const TIMEOUT_MS = 30_000;
/** Bound: bytes of a document, and how often it may be elsewhere. */
const BYTES_MAX = 1 << 20;
const REDIRECTS_MAX = 10;

/** The text at an https URL; rejects with an Error that names the URL. */
export async function httpsGet(url: string, options: HttpsGetOptions = {}): Promise<string> {
  let place = url;
  for (let redirects = 0; redirects <= REDIRECTS_MAX; redirects++) {
    const isOwn = `.${new URL(place).hostname}`.endsWith(`.${new URL(url).hostname}`);
    const token = isOwn ? options.token : undefined;
    const { status, location, text } = await ask(place, { ...options, token }).catch((error: Error) => {
      throw new Error(`Get "${place}": ${error.message}`, { cause: error });
    });
    if (status === 200) return text;
    if (location === undefined || status < 300 || status > 399) {
      throw new Error(`Get "${place}": the server answered ${status}: ${text.slice(0, 200)}`);
    }
    place = new URL(location, place).href;
  }
  throw new Error(`Get "${url}": stopped after ${REDIRECTS_MAX} redirects`);
}

interface Answer {
  readonly status: number;
  readonly location: string | undefined;
  readonly text: string;
}

async function ask(url: string, { authority, connect, token }: HttpsGetOptions): Promise<Answer> {
  const parsed = new URL(url);
  if (parsed.protocol !== "https:") throw new Error("it is no https URL");
  const { host, port } = addressOf(parsed);
  const proxy = connect ? undefined : findProxy(parsed);
  const socket = await (proxy ? connectByHttp(proxy) : connect)?.(host, port);
  // The TLS socket on it is told; an error without a listener would end the process.
  socket?.on("error", () => {});
  const options: RequestOptions & Pick<ConnectionOptions, "secureContext" | "socket"> = {
    headers: { accept: "application/json", ...(token && { authorization: `Bearer ${token}` }) },
    signal: AbortSignal.timeout(TIMEOUT_MS),
    // A connection of its own: documents are asked for every few minutes at most.
    agent: false,
    checkServerIdentity: checkSubjectAltNames,
    socket,
    secureContext: authority ? contextOf({ ca: authority }) : systemContext(),
  };
  return new Promise<Answer>((resolve, reject) => {
    const sent = request(url, options, (answer) => {
      const chunks: Buffer[] = [];
      let length = 0;
      answer.on("data", (chunk: Buffer) => {
        length += chunk.length;
        if (length > BYTES_MAX) answer.destroy(new Error(`the answer is larger than ${BYTES_MAX} bytes`));
        else chunks.push(chunk);
      });
      answer.on("end", () => {
        const { statusCode: status = 0, headers } = answer;
        resolve({ status, location: headers.location, text: Buffer.concat(chunks).toString() });
      });
      answer.on("error", reject);
    });
    sent.on("error", reject);
    sent.end();
  }).finally(() => socket?.destroy());
}
