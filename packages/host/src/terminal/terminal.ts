/** Whether somebody sits before this process. */
import { isatty } from "node:tty";

/**
 * Whether any of the standard streams is a terminal. Compat: Node forgets at its start which signals were
 * to be ignored, so that `nohup` is known by what else it does: it takes all three off the terminal. Asked
 * at the start, since a terminal that has hung up is none any more.
 */
export const isAtTerminal = [0, 1, 2].some((descriptor) => isatty(descriptor));
