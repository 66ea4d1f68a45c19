/** What scripts/release uses of notices.mjs. */
export const SEPARATOR: string;
export function noticeOf(folder: string): { name: string; text: string };
