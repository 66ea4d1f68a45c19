/** Requests to the API server that served this page, as the logged-in user. */

const KEY = "quorate-token";

/** An error response. */
export class ApiError extends Error {
  /**
   * @param {number} code
   * @param {string} message
   */
  constructor(code, message) {
    super(message);
    this.code = code;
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
  const response = await fetch(path, {
    method,
    headers,
    ...(body !== undefined && { body: JSON.stringify(body) }),
    ...(signal && { signal }),
  }).catch((error) => {
    if (!signal?.aborted) document.body.classList.add("away");
    throw error;
  });
  document.body.classList.remove("away");
  if (response.ok) return response;
  const text = await response.text();
  /** @type {{ message?: string }} */
  let status = {};
  try {
    status = JSON.parse(text);
  } catch {
    // Not a Status: the body is the message.
  }
  throw new ApiError(response.status, status.message ?? (text || `code ${response.status}`));
}

/**
 * @param {string} path
 * @param {{ accept?: string, method?: string, body?: unknown, signal?: AbortSignal }} [options]
 * @returns {Promise<any>}
 */
export async function json(path, options) {
  return (await ask(path, options)).json();
}

/**
 * Passes on the events of a watch, line by line, until it ends or the signal aborts.
 *
 * @param {string} path
 * @param {{ accept?: string, signal: AbortSignal }} options
 * @param {(event: { type: string, object: any }) => void} seen
 */
export async function watch(path, options, seen) {
  const response = await ask(path, options);
  const reader = /** @type {ReadableStream<Uint8Array>} */ (response.body).getReader();
  const decoder = new TextDecoder();
  let rest = "";
  for (;;) {
    const { done, value } = await reader.read();
    if (done) return;
    const lines = (rest + decoder.decode(value, { stream: true })).split("\n");
    rest = lines.pop() ?? "";
    for (const line of lines) if (line !== "") seen(JSON.parse(line));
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
    try {
      await act();
    } catch (error) {
      if (signal.aborted) return;
      if (error instanceof ApiError && error.code < 500 && ![410, 429].includes(error.code)) throw error;
    }
    await new Promise((resolve) => setTimeout(resolve, pauseMs));
  }
}
