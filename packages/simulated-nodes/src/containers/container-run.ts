/** One run of a container, from start to exit: a real process or a simulated one. */
import type { CommandStreams } from "@quorate/streams";

/** The pod runner's interface to a running container. */
export interface ContainerRun {
  /** Resolves with the exit code. */
  readonly ended: Promise<number>;
  /** Stops it gracefully, and kills it after `graceMs`. */
  stop(graceMs: number): void;
  /** The pod has changed, its annotations maybe. */
  changed(): void;
  /** Resolves when the client has left or the container has ended. */
  attach(streams: CommandStreams): Promise<void>;
}
