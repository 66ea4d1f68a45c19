/** A watch whose reader hears of news late, as from a member that is behind. Nothing is left out. */
import type { Clock } from "@quorate/base";
import type { ObjectWatch } from "@quorate/registry";

/** Owns the watch below it. */
export function laggingWatch(watch: ObjectWatch, clock: Clock, lagMs: () => number): ObjectWatch {
  return {
    get revision() {
      return watch.revision;
    },
    next: (into, max) => watch.next(into, max),
    onReady: (callback) =>
      watch.onReady(() => {
        const ms = lagMs();
        if (ms > 0) clock.setTimer(ms, callback);
        else callback();
      }),
    requestBookmark: () => watch.requestBookmark(),
    close: () => watch.close(),
  };
}
