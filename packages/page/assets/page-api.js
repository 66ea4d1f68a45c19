/** Requests to the API server that served this page, as the logged-in user. */

const KEY = "quorate-token";
/** Bound: the wait for a response to begin. */
const TIMEOUT_MS = 12_000;
/** Bound: objects in one response. All pods of a large cluster are longer than a string can be. */
const PAGE_OBJECTS = 5000;
/** Bound: the time from one watch request to the next. */
const RESUME_MS = 1000;

/** An error response. */
export class ApiError extends Error {
  /**
   * @param {number} code
   * @param {string} message
   * @param {number} [retryAfterMs]
   */
  constructor(code, message, retryAfterMs = 0) {
    super(message);
    this.code = code;
    this.retryAfterMs = retryAfterMs;
  }
}

/** Stored for this tab only. @param {string} token */
export function keepToken(token) {
  if (token === "") sessionStorage.removeItem(KEY);
  else sessionStorage.setItem(KEY, token);
}

/**
 * @param {string} path
 * @param {{ accept?: string, method?: string, body?: unknown, signal?: AbortSignal }} [options]
 */
export async function ask(path, { accept = "application/json", method = "GET", body, signal } = {}) {
  const token = sessionStorage.getItem(KEY);
  /** @type {Record<string, string>} */
  const headers = { accept };
  // Without a token the browser's client certificate is used, if it has one.
  if (token) headers.authorization = `Bearer ${token}`;
  if (body !== undefined) headers["content-type"] = "application/json";
  const late = new AbortController();
  const timer = setTimeout(() => late.abort(new Error(`no response in ${TIMEOUT_MS / 1000} s`)), TIMEOUT_MS);
  const response = await fetch(path, {
    method,
    headers,
    ...(body !== undefined && { body: JSON.stringify(body) }),
    signal: AbortSignal.any([late.signal, ...(signal ? [signal] : [])]),
  }).finally(() => clearTimeout(timer));
  if (response.ok) return response;
  const text = await response.text();
  /** @type {{ message?: string }} */
  let status = {};
  try {
    status = JSON.parse(text);
  } catch {
    // Not a Status: the body is the message.
  }
  const retryAfterMs = 1000 * (Number(response.headers.get("retry-after")) || 0);
  throw new ApiError(response.status, status.message ?? (text || `code ${response.status}`), retryAfterMs);
}

/**
 * @param {string} path
 * @param {{ accept?: string, method?: string, body?: unknown, signal?: AbortSignal }} [options]
 * @returns {Promise<any>}
 */
export async function json(path, options) {
  // A browser gets indented JSON otherwise, which is twice as long.
  return parseJson(await (await ask(withQuery(path, "pretty=false"), options)).text());
}

/**
 * The pages of a list, all of one revision, from the member's cache, which needs no quorum.
 *
 * @param {string} path
 * @param {{ accept?: string, signal: AbortSignal }} options
 * @returns {AsyncGenerator<any>}
 */
export async function* listPages(path, options) {
  // Any revision will do, as with resourceVersion=0, but there the limit is ignored.
  for (let from = "resourceVersion=1&resourceVersionMatch=NotOlderThan"; from !== ""; ) {
    const page = await json(withQuery(path, `limit=${PAGE_OBJECTS}&${from}`), options);
    yield page;
    from = page.metadata.continue ? `continue=${encodeURIComponent(page.metadata.continue)}` : "";
  }
}

/** @param {string} path @param {string} query */
function withQuery(path, query) {
  return `${path}${path.includes("?") ? "&" : "?"}${query}`;
}

/** Integers that a number would round are kept as strings. @param {string} text */
function parseJson(text) {
  if (!/\d{16}/.test(text)) return JSON.parse(text);
  return JSON.parse(
    text,
    (_key, value, /** @type {{ source?: string } | undefined} */ context = undefined) =>
      Number.isInteger(value) && !Number.isSafeInteger(value) ? (context?.source ?? value) : value,
  );
}

/**
 * Passes on the changes after a list's resource version. A watch that the server ends, as it does at a
 * timeout, is resumed. Resolves at an error event, such as a 410: the caller then has to relist.
 *
 * @param {string} path
 * @param {string} resourceVersion
 * @param {{ accept?: string, signal: AbortSignal }} options
 * @param {(event: { type: string, object: any }) => void} seen
 */
export async function watch(path, resourceVersion, options, seen) {
  let last = resourceVersion;
  let hasFailed = false;
  for (;;) {
    const earliestMs = performance.now() + RESUME_MS;
    await readLines(withQuery(path, `watch=1&resourceVersion=${last}`), options, (line) => {
      if (line === "") return;
      const event = parseJson(line);
      hasFailed ||= event.type === "ERROR";
      if (hasFailed) return;
      last = event.object.metadata.resourceVersion;
      seen(event);
    });
    if (hasFailed) return;
    await new Promise((resolve) => setTimeout(resolve, earliestMs - performance.now()));
  }
}

/**
 * Passes on the lines of a response as they arrive.
 *
 * @param {string} path
 * @param {{ accept?: string, signal: AbortSignal }} options
 * @param {(line: string) => void} seen
 */
export async function readLines(path, options, seen) {
  const response = await ask(path, options);
  const reader = /** @type {ReadableStream<Uint8Array>} */ (response.body).getReader();
  const decoder = new TextDecoder();
  let rest = "";
  for (;;) {
    const { done, value } = await reader.read();
    if (done && rest !== "") seen(rest);
    if (done) return;
    const lines = (rest + decoder.decode(value, { stream: true })).split("\n");
    rest = lines.pop() ?? "";
    for (const line of lines) seen(line);
  }
}

/**
 * Calls `act` repeatedly, with a pause after each call, until the signal aborts; failures are retried.
 *
 * @param {AbortSignal} signal
 * @param {number} pauseMs
 * @param {() => Promise<void>} act
 */
export async function repeat(signal, pauseMs, act) {
  while (!signal.aborted) {
    let waitMs = pauseMs;
    try {
      await act();
    } catch (error) {
      if (signal.aborted) return;
      if (error instanceof ApiError && error.code < 500 && ![410, 429].includes(error.code)) throw error;
      if (error instanceof ApiError) waitMs = Math.max(pauseMs, error.retryAfterMs);
    }
    await new Promise((resolve) => setTimeout(resolve, waitMs));
  }
}
