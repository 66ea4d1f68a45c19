/** Listens to an AbortSignal without leaking a listener on one that outlives the request. */

const NOTHING = (): void => {};

/** Calls `run` with the reason when the signal fires; the returned function removes the listener. */
export function onAbort(signal: AbortSignal | undefined, run: (reason: Error) => void): () => void {
  if (!signal) return NOTHING;
  const listener = (): void => run(signal.reason as Error);
  signal.addEventListener("abort", listener, { once: true });
  return () => signal.removeEventListener("abort", listener);
}
