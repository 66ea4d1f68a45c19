/**
 * Reads the objects that a test begins with: from files as people save them, folders, URLs, or as they are.
 */
import { readdir, readFile, stat } from "node:fs/promises";
import { extname, join } from "node:path";
import { CodedError, messageOf } from "@quorate/base";
import { textOfFile } from "../configuration/read-text-file.ts";
import type { PlainObject } from "./plane-client.ts";

/** A file, a folder with all below it, an http(s) URL, or an object. */
export type Manifest = string | PlainObject;

const EXTENSIONS: ReadonlySet<string> = new Set([".yaml", ".yml", ".json"]);
/** Bound: how long a URL may take. */
const FETCH_MS = 30_000;

/** All objects in their order; lists are taken apart. Throws BAD_MANIFEST that names file and fix. */
export async function readManifests(given: Manifest | readonly Manifest[] = []): Promise<PlainObject[]> {
  const out: PlainObject[] = [];
  for (const one of Array.isArray(given) ? (given as readonly Manifest[]) : [given as Manifest]) {
    if (typeof one !== "string") out.push(...objectsOf("an object", one));
    else if (/^https?:\/\//.test(one)) out.push(...(await parsed(one, await fetched(one))));
    else for (const file of await filesOf(one)) out.push(...(await parsed(file, await read(file))));
  }
  return out;
}

function refuse(message: string): never {
  throw new CodedError("BAD_MANIFEST", message);
}

async function fetched(url: string): Promise<string> {
  const answer = await fetch(url, { signal: AbortSignal.timeout(FETCH_MS) }).catch((error: unknown) =>
    refuse(`${url} can't be fetched: ${messageOf(error)}`),
  );
  if (!answer.ok) refuse(`${url} can't be fetched: ${answer.status} ${answer.statusText}`);
  return textOfFile(Buffer.from(await answer.arrayBuffer()));
}

async function read(file: string): Promise<string> {
  return textOfFile(await readFile(file));
}

async function filesOf(path: string): Promise<readonly string[]> {
  const found = await stat(path).catch((error: unknown) => refuse(`${path}: ${messageOf(error)}`));
  if (!found.isDirectory()) return [path];
  const names = (await readdir(path, { recursive: true })).filter((name) => EXTENSIONS.has(extname(name)));
  if (names.length === 0) refuse(`${path} has no .yaml, .yml or .json file in it`);
  return names.sort().map((name) => join(path, name));
}

async function parsed(file: string, text: string): Promise<PlainObject[]> {
  const { parseAllDocuments } = await import("yaml");
  const out: PlainObject[] = [];
  for (const document of parseAllDocuments(text)) {
    const [error] = document.errors;
    if (error) refuse(`${file} is no YAML: ${error.message.split("\n")[0]}`);
    const value = document.toJS() as unknown;
    if (value !== null && value !== undefined) out.push(...objectsOf(file, value));
  }
  return out;
}

function objectsOf(where: string, value: unknown): PlainObject[] {
  const { apiVersion, kind, items, metadata } = (value ?? {}) as Record<string, unknown>;
  if (typeof apiVersion !== "string" || typeof kind !== "string") {
    refuse(`${where} holds something without apiVersion and kind: only Kubernetes objects can be taken`);
  }
  if (kind.endsWith("List") && Array.isArray(items)) return items.flatMap((item) => objectsOf(where, item));
  if (typeof metadata !== "object") refuse(`${where}: a ${kind} needs metadata with a name`);
  return [value as PlainObject];
}
