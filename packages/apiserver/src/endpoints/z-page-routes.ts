/**
 * `/statusz` and `/flagz` (KEP-4827, KEP-4828): text for people, or an object of `config.k8s.io` for a client
 * that names group, version and kind in its Accept header.
 */
import { yamlText } from "@quorate/codec/yaml";
import { formatTime, type JsonObject, notAcceptable } from "@quorate/object";
import type { Api } from "../api.ts";
import type { Exchange } from "../exchange.ts";
import { parseAccept } from "../request/accept.ts";
import { PLAIN_TEXT } from "../response/page-not-found.ts";
import { type ServerVersion, serverVersion } from "../server-version.ts";
import type { RouteContext, Routes } from "./fixed-routes.ts";

/** What the pages show. */
export interface ZPageSources {
  readonly startedAtMs: number;
  readonly flags: Readonly<Record<string, string>>;
  /** The other paths that `/statusz` lists. */
  readonly paths: readonly string[];
}

interface Page {
  readonly kind: "Statusz" | "Flagz";
  readonly fields: JsonObject;
  readonly lines: readonly string[];
}

const COMPONENT = "apiserver";
const GROUP = "config.k8s.io";
const DEPRECATED_VERSION = "v1alpha1";
const VERSIONS: readonly string[] = ["v1beta1", DEPRECATED_VERSION];
const NOTICE =
  "Warning: This endpoint is not meant to be machine parseable, has no formatting compatibility " +
  "guarantees and is for debugging purposes only.";

/** Adds the routes whose feature gates are on. */
export function addZPages(router: Routes, { schema, clock }: Api, sources: ZPageSources): void {
  const hasFlagz = schema.gates.isEnabled("ComponentFlagz");
  const paths = [...sources.paths, ...(hasFlagz ? ["/flagz"] : []), "/statusz"].sort();
  if (schema.gates.isEnabled("ComponentStatusz")) {
    const version = serverVersion(schema.gates.version);
    router.all("/statusz", (ctx) => send(ctx, statusPage({ ...sources, paths }, version, clock.wallMs())));
  }
  if (hasFlagz) router.all("/flagz", (ctx) => send(ctx, flagsPage(sources)));
}

function statusPage({ startedAtMs, paths }: ZPageSources, version: ServerVersion, nowMs: number): Page {
  const uptimeSeconds = Math.max(0, Math.floor((nowMs - startedAtMs) / 1000));
  const fields = {
    startTime: formatTime(startedAtMs),
    uptimeSeconds,
    goVersion: version.goVersion,
    binaryVersion: version.gitVersion.replace(/^v|\+.*/g, ""),
    emulationVersion: `${version.emulationMajor}.${version.emulationMinor}`,
    paths: [...paths],
  };
  const twoDigits = (value: number) => String(Math.floor(value) % 60).padStart(2, "0");
  const hours = Math.floor(uptimeSeconds / 3600);
  const lines = [
    "",
    `Started: ${fields.startTime}`,
    `Up: ${hours} hr ${twoDigits(uptimeSeconds / 60)} min ${twoDigits(uptimeSeconds)} sec`,
    `Go version: ${fields.goVersion}`,
    `Binary version: ${fields.binaryVersion}`,
    `Emulation version: ${fields.emulationVersion}`,
    `Paths: ${paths.join(" ")}`,
  ];
  return { kind: "Statusz", fields, lines };
}

function flagsPage({ flags }: ZPageSources): Page {
  const entries = Object.entries(flags).sort(([a], [b]) => (a < b ? -1 : 1));
  const lines = entries.map(([name, value]) => `${name}=${value}`);
  return { kind: "Flagz", fields: { flags: Object.fromEntries(entries) }, lines };
}

/** Undefined for text. Throws a 406 if the client accepts no form of the page. */
function negotiate({ headers }: Exchange, kind: string): { subtype: string; version: string } | undefined {
  for (const { type, subtype, params } of parseAccept(headers.accept || "*/*")) {
    if (type === "*" || (type === "text" && (subtype === "plain" || subtype === "*"))) return undefined;
    const version = params.get("v") ?? "";
    const isPage = params.get("g") === GROUP && params.get("as") === kind && VERSIONS.includes(version);
    if (isPage && type === "application" && (subtype === "json" || subtype === "yaml"))
      return { subtype, version };
  }
  throw notAcceptable(["application/json", "application/yaml", "text/plain"]);
}

function send(ctx: RouteContext, { kind, fields, lines }: Page): void {
  const { exchange } = ctx.state;
  const name = kind.toLowerCase();
  const form = negotiate(exchange, kind);
  if (form === undefined) {
    ctx.set({ "content-type": PLAIN_TEXT, "x-content-type-options": "nosniff" });
    ctx.body = ["", `${COMPONENT} ${name}`, NOTICE, ...lines, ""].join("\n");
    return;
  }
  const { subtype, version } = form;
  if (version === DEPRECATED_VERSION) {
    exchange.warn(`This version of the ${name} endpoint is deprecated. Please use a newer version.`);
  }
  const object = { kind, apiVersion: `${GROUP}/${version}`, metadata: { name: COMPONENT }, ...fields };
  ctx.set("content-type", `application/${subtype};g=${GROUP};v=${version};as=${kind}`);
  ctx.body = subtype === "yaml" ? yamlText(object) : `${JSON.stringify(object)}\n`;
}
