/** A store's settings by flag name, from any source, with defaults for the rest. */
import { parseBool } from "@quorate/base";
import { parseDurationMs } from "./go-flags.ts";
import { currentName, STORE_FLAGS } from "./store-flags.ts";

/** Typed accessors for strings that are already validated. */
export class GivenFlags {
  readonly #given: ReadonlyMap<string, string>;
  readonly #explicit: ReadonlySet<string>;

  /** `given` is keyed by the names as used; names from before 3.6 map to the current ones. */
  constructor(given: ReadonlyMap<string, string>) {
    this.#given = new Map([...given].map(([name, value]) => [currentName(name), value]));
    this.#explicit = new Set(given.keys());
  }

  /** The names of the flags that were set, as spelled. */
  get explicit(): ReadonlySet<string> {
    return this.#explicit;
  }

  isGiven(name: string): boolean {
    return this.#given.has(name);
  }

  text(name: string): string {
    return this.#given.get(name) ?? STORE_FLAGS[name]!.initial;
  }

  bool(name: string): boolean {
    return parseBool(this.text(name)) === true;
  }

  number(name: string): number {
    return Number(this.text(name));
  }

  milliseconds(name: string): number {
    return parseDurationMs(this.text(name)) ?? 0;
  }

  /** The comma-separated parts, deduplicated; none for an empty string. */
  list(name: string): string[] {
    const parts = this.text(name)
      .split(",")
      .map((part) => part.trim())
      .filter((part) => part !== "");
    return [...new Set(parts)];
  }

  /** As `list`, without the slash at the end of a URL. */
  urls(name: string): string[] {
    return this.list(name)
      .map((url) => url.replace(/\/$/, ""))
      .sort();
  }
}
