/** A watch whose events are delayed, as on a lagging member. None is dropped. */
import type { Clock } from "@quorate/base";
import type { ObjectWatch } from "@quorate/registry";

/** Owns the underlying watch. */
export function laggingWatch(watch: ObjectWatch, clock: Clock, lagMs: () => number): ObjectWatch {
  return {
    get revision() {
      return watch.revision;
    },
    get isReplaying() {
      return watch.isReplaying === true;
    },
    get isBehind() {
      return watch.isBehind === true;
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
