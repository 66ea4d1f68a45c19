/** Reads a test's initial objects: from files, URLs, Helm charts or literal objects. */
import { dirname } from "node:path";
import { fileURLToPath } from "node:url";
import { messageOf, textOfFile } from "@quorate/base";
import { KUBERNETES_RELEASE } from "@quorate/base/kubernetes-version";
import { fieldOf, parseJson } from "@quorate/object";
import { checkFields, type Warn, warnOnStderr } from "./check-fields.ts";
import { rejectManifest as fail, type ManifestFile, manifestFiles } from "./manifest-files.ts";
import type { ObjectInput } from "./object-types.ts";
import type { PlainObject } from "./plane-client.ts";

/** A Helm chart with values beside its own. */
export interface Chart {
  /** Its folder, its .tgz, or the URL of that. */
  readonly chart: string;
  readonly values?: object;
}

/** A `URL` object, `file:` or `http(s):`. */
interface FileUrl {
  readonly href: string;
}

/** A file, a folder with all below it, a kustomization, an http(s) URL, a chart, or an object. */
export type Manifest = string | FileUrl | PlainObject | ObjectInput | Chart;

const CRD_KIND = "CustomResourceDefinition";
const KUSTOMIZATION = /(^|[\\/])(kustomization\.ya?ml|Kustomization)$/;
/** Kustomize's own files, which are no objects. */
const OF_KUSTOMIZE = /(^|\/)(kustomization|kustomizeconfig)\.ya?ml$|(^|\/)Kustomization$|(^|\/)patches\//;
const CHART_CRDS = /^(charts\/[^/]+\/)*crds\//;
const CHART_TEMPLATES = /^(charts\/[^/]+\/)*templates\//;

const FILES = new WeakMap<object, string>();
/** Files that were joined keep their byte order marks. */
const INNER_MARK = /^(---.*\r?\n)\ufeff/gm;
const STRING_OR_BRACE = /"[^"\\]*(?:\\.[^"\\]*)*"|[{}]/g;

/** Names an object in messages, with the file that it was read from. */
export function describeObject(object: PlainObject): string {
  const file = FILES.get(object);
  return `${file === undefined ? "" : `${file}: `}${object.kind} ${object.metadata.name}`;
}

/** Whether it is a CRD. */
export function isCrd({ kind }: PlainObject): boolean {
  return kind === CRD_KIND;
}

/**
 * All objects in order, with Lists flattened and charts rendered for the Kubernetes `release`. Throws
 * BAD_MANIFEST that names file and fix.
 */
export async function readManifests(
  given: Manifest | readonly Manifest[] = [],
  warn: Warn = warnOnStderr,
  release = KUBERNETES_RELEASE,
): Promise<PlainObject[]> {
  const parts: PlainObject[][] = [];
  for (const one of [given].flat()) {
    const objects = await read(one, false, warn, release);
    if (objects.length === 0) warn(`${nameOf(one) ?? "a List"} has no objects in it`);
    parts.push(objects);
  }
  return parts.flat();
}

/** Like `readManifests`, but only the CRDs; each manifest must have one. */
export async function readCrds(
  given: Manifest | readonly Manifest[] = [],
  warn: Warn = warnOnStderr,
  release = KUBERNETES_RELEASE,
): Promise<PlainObject[]> {
  const out: PlainObject[] = [];
  for (const one of [given].flat()) {
    const found = (await read(one, true, warn, release)).filter(isCrd);
    const fix = "other objects belong in objects, and a chart may need { chart, values }";
    if (found.length === 0) fail(`crds: ${nameOf(one) ?? "an object"} has no ${CRD_KIND}; ${fix}`);
    out.push(...found);
  }
  return out;
}

/** Undefined for an object. */
function nameOf(one: Manifest): string | undefined {
  if (one instanceof URL) return one.protocol === "file:" ? fileURLToPath(one) : one.href;
  const name = typeof one === "string" ? one : !fieldOf(one, "kind") && fieldOf(one, "chart");
  return typeof name === "string" ? name : undefined;
}

async function read(one: Manifest, isForCrds: boolean, warn: Warn, release: string): Promise<PlainObject[]> {
  const name = nameOf(one);
  if (name === undefined) return objectsOf("an object", one);
  if (fieldOf(one, "chart")) checkFields("field of a chart", one as Chart, { chart: 1, values: 1 }, warn);
  const { files, archive } = await manifestFiles(name);
  if (files.length === 0) fail(`${name} has no .yaml, .yml or .json file in it`);
  if (files[0]?.path === "" && KUSTOMIZATION.test(name)) return kustomized(dirname(name));
  const isChart = files.some(({ path }) => path === "Chart.yaml");
  const plain = files.filter(({ path }) => (isChart ? CHART_CRDS.test(path) : !OF_KUSTOMIZE.test(path)));
  if (isChart) {
    const { values } = one as Chart;
    const definesMore = files.some(
      ({ path, bytes }) => CHART_TEMPLATES.test(path) && bytes.includes(`kind: ${CRD_KIND}`),
    );
    if (!isForCrds || values || definesMore || plain.length === 0) {
      const { renderChart } = await import("./render-chart.ts");
      return parsed(name, await renderChart(name, archive, values ?? {}, release));
    }
  } else {
    if (fieldOf(one, "values")) warn(`${name} has no Chart.yaml, so values have no effect`);
    const built = await maybeKustomized(name, { files, plain, prefersPlain: isForCrds || !!archive }, warn);
    if (built) return built;
  }
  const parts = plain.map(({ path, bytes }) => parsed(path ? `${name}/${path}` : name, textOfFile(bytes)));
  return (await Promise.all(parts)).flat();
}

async function kustomized(folder: string): Promise<PlainObject[]> {
  const { buildKustomization } = await import("./kustomize.ts");
  return parsed(folder, await buildKustomization(folder));
}

interface Folder {
  readonly files: readonly ManifestFile[];
  /** The files that hold objects. */
  readonly plain: readonly ManifestFile[];
  /** Compat: like envtest, `crds` reads kubebuilder's config/crd without its conversion webhook patches. */
  readonly prefersPlain: boolean;
}

/** Undefined where the plain files are to be read; warns if a kustomization would give other objects. */
async function maybeKustomized(name: string, folder: Folder, warn: Warn): Promise<PlainObject[] | undefined> {
  const { files, plain, prefersPlain } = folder;
  const all = files.filter(({ path }) => KUSTOMIZATION.test(path));
  if (all.length === 0) return undefined;
  const { onlyLists } = await import("./kustomize.ts");
  const active = all.filter((one) => !onlyLists(one, plain));
  const top = active.find(({ path }) => !path.includes("/"));
  if (top && plain.length === 0) return kustomized(name);
  if (top && !prefersPlain) {
    return kustomized(name).catch((error: unknown) => {
      warn(`${messageOf(error)}; its files are read without ${top.path}`);
      return undefined;
    });
  }
  for (const { path } of top ? [top] : active) {
    warn(`${name}/${path} is not applied; name that file to apply it, or the plain files to skip it`);
  }
  return undefined;
}

async function parsed(file: string, text: string): Promise<PlainObject[]> {
  const { yamlDocuments } = await import("@quorate/codec/yaml");
  let values: unknown[];
  try {
    values = jsonStream(text) ?? yamlDocuments(text.replace(INNER_MARK, "$1")).map(({ value }) => value);
  } catch (error) {
    fail(`${file} is no YAML: ${messageOf(error)}`);
  }
  const objects = values.flatMap((value) => objectsOf(file, value));
  for (const object of objects) FILES.set(object, file);
  return objects;
}

/** Several JSON objects in a row, as jq writes them; undefined for any other text. */
function jsonStream(text: string): unknown[] | undefined {
  if (!/^\s*\{\s*"/.test(text)) return undefined;
  const values: unknown[] = [];
  let [start, depth] = [0, 0];
  try {
    for (const { 0: token, index } of text.matchAll(STRING_OR_BRACE)) {
      if (token === "{") depth++;
      if (token !== "}" || --depth > 0) continue;
      values.push(parseJson(text.slice(start, index + 1)));
      start = index + 1;
    }
  } catch {
    return undefined;
  }
  return values.length > 1 && text.slice(start).trim() === "" ? values : undefined;
}

function objectsOf(where: string, value: unknown): PlainObject[] {
  const { apiVersion, kind, items, metadata } = (value ?? {}) as Record<string, unknown>;
  if (typeof apiVersion !== "string" || typeof kind !== "string") {
    fail(`${where} holds something without apiVersion and kind: only Kubernetes objects are accepted`);
  }
  // Go writes an empty list as null.
  if (kind.endsWith("List") && items === null) return [];
  if (kind.endsWith("List") && Array.isArray(items)) {
    // The API server leaves both out of the items of a ConfigMapList.
    const implied = kind === "List" ? {} : { apiVersion, kind: kind.slice(0, -"List".length) };
    return items.flatMap((item) => objectsOf(where, { ...implied, ...item }));
  }
  if (typeof metadata !== "object" || metadata === null)
    fail(`${where}: a ${kind} needs metadata with a name`);
  return [value as PlainObject];
}
