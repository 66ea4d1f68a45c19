/** Between the benchmark and a member that runs jobs in its own process. */

/** From a member's process once it serves, or why it does not. */
export type EmbeddedMemberMessage = { readonly serving: true } | { readonly refused: string };
