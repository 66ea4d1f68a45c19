/** Reports which of kube-apiserver's statements the recordings reached, and shows the others. */
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { type CaseFile, HOME } from "./case-file.ts";
import { type Block, readCounters } from "./coverage-counters.ts";
import { readLists } from "./read-lists.ts";

const DEFAULT_PLUGINS = [
  ...["certificates", "defaulttolerationseconds", "limitranger", "network/defaultingressclass"],
  ...["nodedeclaredfeatures", "nodetaint", "podresize", "podtopologylabels", "priority", "runtimeclass"],
  ...["scheduling", "security", "serviceaccount", "storage"],
];

/** The code that the corpus is meant to reach. */
const AREAS: readonly (readonly [string, RegExp])[] = [
  ["validation", /^pkg\/apis\/[^/]+\/validation\//],
  ["strategies", /^pkg\/registry\/.*strategy\.go$/],
  ["default admission plugins", new RegExp(`^plugin/pkg/admission/(${DEFAULT_PLUGINS.join("|")})/`)],
];

/** An unreached block with its source. */
interface Gap extends Block {
  /** `<file>:<function>`. */
  readonly place: string;
  readonly source: string;
  readonly reason: string | undefined;
}

function findGaps(blocks: readonly Block[]): Gap[] {
  const cwd = join(HOME, "../../bench/reference/apiserver");
  const module = execFileSync("go", ["mod", "download", "-json", "k8s.io/kubernetes"], { cwd });
  const root = (JSON.parse(module.toString()) as { Dir: string }).Dir;
  const listed = readLists<{ code: string; reason: string }>("unreached").map(({ code, reason }) => ({
    code: new RegExp(code),
    reason,
  }));
  const unreached = blocks.filter(({ isReached, statements }) => !isReached && statements > 0);
  return [...Map.groupBy(unreached, ({ file }) => file)].flatMap(([file, own]) => {
    const lines = readFileSync(join(root, file), "utf8").split("\n");
    return own.map((block) => {
      const head = lines.slice(0, block.firstLine).findLast((line) => line.startsWith("func "));
      const place = `${file}:${/^func (?:\([^)]*\) )?(\w+)/.exec(head ?? "")?.[1] ?? ""}`;
      const code = lines.slice(block.firstLine - 1, block.lastLine).map((line) => line.trim());
      const source = code.filter((line) => !line.startsWith("//")).join(" ");
      const reason = listed.find(({ code }) => code.test(`${place}: ${source}`))?.reason;
      return { ...block, place, source, reason };
    });
  });
}

const count = (blocks: readonly Block[]) => blocks.reduce((sum, { statements }) => sum + statements, 0);

function share(title: string, blocks: readonly Block[]): string {
  const [reached, all] = [count(blocks.filter(({ isReached }) => isReached)), count(blocks)];
  return `${((100 * reached) / all).toFixed(1).padStart(5)} %  ${`${reached}/${all}`.padStart(11)}  ${title}`;
}

/**
 * Prints the shares by package and area. With `filter`, a regular expression on `<file>:<function>`, it also
 * prints the matching unreached statements that have no listed reason.
 */
export function printCoverage(files: readonly CaseFile[], filter: string | undefined): void {
  const { blocks, missing } = readCounters(files);
  if (missing.length > 0) console.log(`no counters, record them to count them: ${missing.join(" ")}`);
  const measured = blocks.filter(({ file }) => AREAS.some(([, area]) => area.test(file)));
  const pattern = new RegExp(filter ?? "");
  const gaps = findGaps(filter === undefined ? measured : blocks).filter(({ place }) => pattern.test(place));
  const open = gaps.filter(({ reason }) => reason === undefined);
  for (const [place, own] of filter === undefined ? [] : Map.groupBy(open, (gap) => gap.place)) {
    console.log(place);
    for (const { firstLine, source } of own) console.log(`  ${firstLine}: ${source.slice(0, 170)}`);
  }
  const withGaps = new Set(gaps.map(({ file }) => file));
  const shown = filter === undefined ? measured : blocks.filter(({ file }) => withGaps.has(file));
  for (const [name, own] of Map.groupBy(shown, ({ file }) => (filter ? file : dirname(file)))) {
    console.log(share(name, own));
  }
  console.log("\nunreached statements, by reason:");
  for (const [reason, own] of Map.groupBy(gaps, (gap) => gap.reason ?? "no reason listed")) {
    console.log(`${String(count(own)).padStart(6)}  ${reason}`);
  }
  console.log("");
  for (const [title, area] of AREAS)
    console.log(
      share(
        title,
        measured.filter(({ file }) => area.test(file)),
      ),
    );
}
