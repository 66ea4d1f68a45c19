/** The name of the live page's default ClusterRole; apart from its rules, which `--help` need not load. */
export const READ_ONLY_ROLE = "quorate-read-only";
