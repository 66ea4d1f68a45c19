/**
 * Reads --tracing-config-file: the OTLP endpoint and the sampling rate. Errors are reported before anything
 * starts.
 */
import { CodedError } from "@quorate/base";
import { readYamlFile } from "@quorate/host/read-yaml-file";
import { fieldOf, isObject, stringIn } from "@quorate/object";
import type { TracingSettings } from "../tracing/open-tracing.ts";
import type { CollectorAddress } from "../tracing/span-exporter.ts";

const FLAG = "--tracing-config-file";
const VERSION = /^apiserver\.config\.k8s\.io\/v1(alpha1|beta1)?$/;
const FIELDS: ReadonlySet<string> = new Set(["kind", "apiVersion", "endpoint", "samplingRatePerMillion"]);
const PORT = 4317;
const MILLION = 1_000_000;

/** Throws BAD_FLAGS that names flag, file, field and fix. */
export async function readTracingSettings(file: string): Promise<TracingSettings> {
  const fail = (what: string): never => {
    throw new CodedError("BAD_FLAGS", `${FLAG} ${file}: ${what}`);
  };
  const configuration = await readYamlFile(FLAG, file);
  const [kind, version] = [stringIn(configuration, "kind"), stringIn(configuration, "apiVersion")];
  if (!isObject(configuration) || kind !== "TracingConfiguration" || !VERSION.test(version)) {
    return fail("kind must be TracingConfiguration, and apiVersion apiserver.config.k8s.io/v1");
  }
  const unknown = Object.keys(configuration).find((name) => !FIELDS.has(name));
  if (unknown !== undefined)
    fail(`unknown field "${unknown}": there are endpoint and samplingRatePerMillion`);
  const rate = fieldOf(configuration, "samplingRatePerMillion") ?? 0;
  if (typeof rate !== "number" || !Number.isInteger(rate) || rate < 0 || rate > MILLION) {
    return fail(
      `samplingRatePerMillion ${JSON.stringify(rate)} must be a whole number from 0 to one million`,
    );
  }
  const endpoint = fieldOf(configuration, "endpoint") ?? `localhost:${PORT}`;
  const collector = typeof endpoint === "string" ? collectorOf(endpoint) : undefined;
  if (collector === undefined) {
    const forms = "host:port, dns:///host:port, unix:/path or unix-abstract:name";
    return fail(`endpoint ${JSON.stringify(endpoint)} must be like ${forms}, without http://`);
  }
  return { collector, samplesPerMillion: rate };
}

/** Parses a gRPC target name; undefined if it is invalid. */
export function collectorOf(endpoint: string): CollectorAddress | undefined {
  const [, scheme, rest = ""] = /^(unix|unix-abstract):(.+)$/.exec(endpoint) ?? [];
  if (scheme === "unix") return { path: rest.replace(/^\/\/(?=\/)/, "") };
  if (scheme === "unix-abstract") return { path: `\0${rest.replace(/^\/\//, "")}` };
  const [, host = "", port = String(PORT)] =
    /^(?:dns:(?:\/\/[^/]*\/)?)?(\[[0-9a-fA-F:.]+\]|[^:/\s]+)(?::(\d+))?$/.exec(endpoint) ?? [];
  if (host === "" || Number(port) < 1 || Number(port) > 65_535) return undefined;
  return { host: host.replace(/^\[|\]$/g, ""), port: Number(port) };
}
