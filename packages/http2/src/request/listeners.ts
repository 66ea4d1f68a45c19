/**
 * The listeners of one event, as an immutable value. An EventEmitter would give each request a hash table,
 * though most have no listener and a watch has one for each event.
 */

type Listener = () => void;

/** None, one, or several in the order in which they were added. */
export type Listeners = undefined | Listener | readonly Listener[];

/** As EventEmitter's `on`. */
export function withListener(listeners: Listeners, added: Listener): Listeners {
  if (listeners === undefined) return added;
  return typeof listeners === "function" ? [listeners, added] : [...listeners, added];
}

/** As EventEmitter's `off`: a listener that was added twice is removed once. */
export function withoutListener(listeners: Listeners, removed: Listener): Listeners {
  if (typeof listeners !== "object") return listeners === removed ? undefined : listeners;
  const at = listeners.lastIndexOf(removed);
  return at < 0 ? listeners : listeners.toSpliced(at, 1);
}

/** As EventEmitter's `emit`: what the listeners add or remove counts from the next event on. */
export function callListeners(listeners: Listeners): void {
  if (typeof listeners === "function") listeners();
  else if (listeners !== undefined) for (const listener of listeners) listener();
}
