import { spawnSync } from "node:child_process";
import test from "ava";
import type { Command } from "commander";
import { makeProgram } from "../src/commands/program.ts";
import { placesOf, SCRIPTS } from "../src/terminal/completion-scripts.ts";

test("every command and every flag that is shown can be completed, in each shell", async (t) => {
  const places = placesOf(await makeProgram(undefined), {
    "/store": [{ word: "--wal-dir", description: "" }],
  });
  const wordsAt = (path: string) => places.get(path)!.map(({ word }) => word);
  t.true(wordsAt("").includes("cluster"));
  t.true(wordsAt("/member/replace").includes("--new-peer-urls"));
  t.true(wordsAt("/store").includes("--wal-dir"));
  t.false(wordsAt("/serve").includes("--apiserver-count"), "what is hidden in --help");
  for (const script of Object.values(SCRIPTS)) t.regex(script(places), /new-peer-urls/);
});

test("bash completes what may come at a place", async (t) => {
  const script = SCRIPTS.bash(placesOf(await makeProgram(undefined)));
  const words =
    "COMP_WORDS=(quorate member re); COMP_CWORD=2; _quorate; printf '%s ' \"$" + '{COMPREPLY[@]}"';
  const { stdout, error } = spawnSync("bash", ["-c", `${script}\n${words}`], { encoding: "utf8" });
  if (error) t.pass("no bash on this machine");
  else t.is(stdout, "remove replace ");
});

test("--help shows no default as a JSON list or object, which the flag would not take", async (t) => {
  const helpOf = (command: Command): string[] => [
    command.helpInformation(),
    ...command.commands.flatMap(helpOf),
  ];
  const text = helpOf(await makeProgram(undefined)).join("");
  t.notRegex(text, /\(default:\s+[[{]/);
  t.regex(text, /\(default:\s+30000-32767\)/);
  t.regex(text, /\(default:\s+Hostname,InternalDNS,/);
});
