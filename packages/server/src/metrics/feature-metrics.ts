/** `kubernetes_feature_enabled`, by which tools and test suites learn the gates of a server. */
import { FEATURE_GATE_NAMES, type FeatureGates } from "@quorate/base/feature-gates";
import type { MetricsRegistry } from "@quorate/metrics/registry";

/** Registers one series for each gate of the release that is served. */
export function reportFeatureGates(registry: MetricsRegistry, gates: FeatureGates): void {
  const header = {
    name: "kubernetes_feature_enabled",
    help: "Whether a Kubernetes feature gate is enabled, by name and stage; the stage of a GA gate is empty",
    type: "gauge",
    aggregator: "max",
  } as const;
  registry.collect(header, () =>
    FEATURE_GATE_NAMES.flatMap((name) => {
      const { stage } = gates.specOf(name);
      const labels = { name, stage: stage === "GA" ? "" : stage.toUpperCase() };
      return stage === "PreAlpha" ? [] : [{ labels, value: Number(gates.isEnabled(name)) }];
    }),
  );
}
