/** The API server's part of kubernetes-mixin, compiled by `jsonnet` from a checkout with its `vendor`. */
import { execFileSync } from "node:child_process";
import { join } from "node:path";

/** A recording or alerting rule. */
export interface Rule {
  readonly record?: string;
  readonly alert?: string;
  readonly expr: string;
  readonly labels?: Readonly<Record<string, string>>;
}

/** Rule groups, and the queries of the dashboard with its variables filled in. */
export interface Mixin {
  readonly groups: readonly { readonly name: string; readonly rules: readonly Rule[] }[];
  readonly queries: readonly string[];
}

/** The value of the label `cluster`. */
export const CLUSTER = "quorate";

const PROGRAM = `
local mixin = (import 'rules/kube_apiserver.libsonnet') + (import 'alerts/kube_apiserver.libsonnet')
  + (import 'alerts/system_alerts.libsonnet') + (import 'dashboards/apiserver.libsonnet')
  + (import 'config.libsonnet');
{
  groups: [{ name: g.name, rules: g.rules }
    for g in mixin.prometheusRules.groups + mixin.prometheusAlerts.groups],
  queries: [t.expr for p in mixin.grafanaDashboards['apiserver.json'].panels
    for t in std.get(p, 'targets', [])],
}`;

/** The rules are unchanged; the groups lose their own evaluation intervals. */
export function readMixin(checkout: string): Mixin {
  const args = ["-J", checkout, "-J", join(checkout, "vendor"), "-e", PROGRAM];
  const { groups, queries } = JSON.parse(execFileSync("jsonnet", args, { encoding: "utf8" })) as Mixin;
  const fill = (query: string) =>
    query.replaceAll("$cluster", CLUSTER).replaceAll("$instance", ".*").replaceAll("$__rate_interval", "1m");
  return { groups, queries: queries.map(fill) };
}
