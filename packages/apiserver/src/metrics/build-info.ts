/** `kubernetes_build_info`: the fields of `/version` as labels. */

import type { EffectiveVersion } from "@quorate/base/kubernetes-version";
import type { MetricsRegistry } from "@quorate/metrics/registry";
import { serverVersion } from "../server-version.ts";

/** Adds the metric; its value is always 1. */
export function addBuildInfo(registry: MetricsRegistry, served: EffectiveVersion): void {
  const version = serverVersion(served);
  const labels = {
    major: version.major,
    minor: version.minor,
    git_version: version.gitVersion,
    git_commit: version.gitCommit,
    git_tree_state: version.gitTreeState,
    build_date: version.buildDate,
    go_version: version.goVersion,
    compiler: version.compiler,
    platform: version.platform,
  };
  registry
    .gauge("kubernetes_build_info", "1, with the fields of /version as labels", "max")
    .child(labels).value = 1;
}
