/** The licences of the libraries whose code is in the bundle, in one text, as those licences ask for. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join, sep } from "node:path";

const IN_LIBRARY = `${sep}node_modules${sep}`;
const LICENCE_FILE = /^(licen[cs]e|copying|notice)([.-].*)?$/i;

/** Stands between two notices. */
export const SEPARATOR = `\n${"-".repeat(100)}\n`;

/** What the `generated` folders of the packages are made from. */
const GENERATED_FROM = [
  `Kubernetes (Apache-2.0)

Copyright The Kubernetes Authors. The API types, their descriptions and validation tags, the feature gates
and the default roles are generated from its sources. The licence's text is in LICENSE.
`,
  `etcd (Apache-2.0)

Copyright The etcd Authors. The messages of the etcd API are generated from its protobuf definitions.
The licence's text is in LICENSE.
`,
];

/** The folder of the library that a module belongs to; undefined for the project's own. */
function libraryOf(moduleId) {
  if (!moduleId.includes(IN_LIBRARY)) return undefined;
  let folder = dirname(moduleId);
  while (!isLibrary(folder)) folder = dirname(folder);
  return folder;
}

/** Some libraries have further package.json files, without a name, in their folders. */
function isLibrary(folder) {
  const file = join(folder, "package.json");
  return existsSync(file) && JSON.parse(readFileSync(file, "utf8")).name !== undefined;
}

/** The name and the licence text of the library in a folder. */
export function noticeOf(folder) {
  const { name, version, license, author } = JSON.parse(readFileSync(join(folder, "package.json"), "utf8"));
  const texts = readdirSync(folder)
    .filter((file) => LICENCE_FILE.test(file))
    .map((file) => readFileSync(join(folder, file), "utf8").trim());
  const by = typeof author === "string" ? author : author?.name;
  const body = texts.length > 0 ? texts.join("\n\n") : `${license}${by ? `, by ${by}` : ""}`;
  return { name, text: `${name} ${version} (${license})\n\n${body}\n` };
}

/** Of all libraries that `moduleIds` come from, by name. */
export function noticesOf(moduleIds) {
  const folders = new Set(moduleIds.map(libraryOf).filter((folder) => folder !== undefined));
  const notices = [...folders].map(noticeOf).sort((a, b) => a.name.localeCompare(b.name));
  const head = "Quorate contains code of these libraries, under their own licences.\n";
  return [head, ...notices.map(({ text }) => text), ...GENERATED_FROM].join(SEPARATOR);
}
