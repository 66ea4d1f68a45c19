/** Ends a benchmark on SIGINT or SIGTERM without leaving its servers behind. */

/** Runs `clean` once and exits with 130. Further signals wait for it: `timeout` and npm each send one. */
export function onInterrupt(clean: () => unknown): void {
  let isInterrupted = false;
  const interrupt = async (): Promise<void> => {
    if (isInterrupted) return;
    isInterrupted = true;
    try {
      await clean();
    } finally {
      process.exit(130);
    }
  };
  for (const signal of ["SIGINT", "SIGTERM"] as const) process.on(signal, () => void interrupt());
}
