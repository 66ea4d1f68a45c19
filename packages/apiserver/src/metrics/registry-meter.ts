/** The metrics of other packages in the front door's registry. */
import type { Meter } from "@quorate/metrics";
import type { Registry } from "prom-client";
import { LabelledCounter, LabelledGauge, LabelledHistogram, LabelledInstant } from "./labelled.ts";

/** Families are found by their name, so that several owners count in one. */
export function registryMeter(registry: Registry): Meter {
  const families = new Map<string, unknown>();
  const once = <Family>(name: string, make: () => Family): Family => {
    const known = families.get(name) ?? make();
    families.set(name, known);
    return known as Family;
  };
  return {
    counter: (name, help) => once(name, () => new LabelledCounter(registry, name, help)),
    gauge: (name, help, merge) =>
      once(name, () => new (merge === "max" ? LabelledInstant : LabelledGauge)(registry, name, help)),
    histogram: (name, help, bounds) => once(name, () => new LabelledHistogram(registry, name, help, bounds)),
  };
}
