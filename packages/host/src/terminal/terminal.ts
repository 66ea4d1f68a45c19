/** Whether the process is interactive. */
import { isatty } from "node:tty";

/**
 * Whether any standard stream is a terminal. Compat: Node resets ignored signals at startup, so `nohup` is
 * detected by its other effect: it redirects all three. Checked at startup, since a terminal that has hung up
 * no longer counts as one.
 */
export const isAtTerminal = [0, 1, 2].some((descriptor) => isatty(descriptor));
