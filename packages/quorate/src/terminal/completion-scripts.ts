/**
 * Completion for bash, zsh and fish, made of the commands as they are: a place in the tree of commands, like
 * `/member/add`, has the words that may come there. Where none fits, shells complete files.
 */
import type { Command } from "commander";

/** A word that may come next. */
export interface CompletionWord {
  readonly word: string;
  readonly description: string;
}

/** What may come where, by the path of commands. */
export type CompletionPlaces = ReadonlyMap<string, readonly CompletionWord[]>;

/** Reads them off the commands; `more` has the flags of commands that read their own. */
export function placesOf(
  program: Command,
  more: Readonly<Record<string, readonly CompletionWord[]>> = {},
): CompletionPlaces {
  const places = new Map<string, readonly CompletionWord[]>();
  const visit = (command: Command, path: string): void => {
    const help = command.createHelp();
    const commands = command.commands.map((one) => ({ word: one.name(), description: one.description() }));
    const flags = help.visibleOptions(command).map(({ long, short, description }) => {
      return { word: long ?? short!, description };
    });
    places.set(path, [...commands, ...flags, ...(more[path] ?? [])]);
    for (const one of command.commands) visit(one, `${path}/${one.name()}`);
  };
  visit(program, "");
  return places;
}

/** Between single quotes, for all three shells. */
function quoted(text: string): string {
  return `'${text.replaceAll("'", "")}'`;
}

/** The paths below the root: by them the scripts know which words are commands. */
function paths(places: CompletionPlaces): string[] {
  return [...places.keys()].filter((path) => path !== "");
}

function bash(places: CompletionPlaces): string {
  const cases = [...places].map(([path, words]) => {
    return `    ${quoted(path)}) words=${quoted(words.map(({ word }) => word).join(" "))} ;;`;
  });
  return `# bash completion for quorate
_quorate() {
  local at="" words="" i
  for ((i = 1; i < COMP_CWORD; i++)); do
    case "$at/\${COMP_WORDS[i]}" in
      ${paths(places).join("|")}) at="$at/\${COMP_WORDS[i]}" ;;
    esac
  done
  case "$at" in
${cases.join("\n")}
  esac
  COMPREPLY=($(compgen -W "$words" -- "\${COMP_WORDS[COMP_CWORD]}"))
}
complete -o default -F _quorate quorate
`;
}

function zsh(places: CompletionPlaces): string {
  const list = (words: readonly CompletionWord[]) =>
    words.map(({ word, description }) => {
      return `\n      ${quoted(`${word}:${description.replaceAll(":", "\\:")}`)}`;
    });
  const cases = [...places].map(([path, words]) => {
    const isFlag = ({ word }: CompletionWord) => word.startsWith("-");
    const commands = words.filter((word) => !isFlag(word));
    return `    ${quoted(path)})
      commands=(${list(commands).join("")})
      flags=(${list(words.filter(isFlag)).join("")}) ;;`;
  });
  return `#compdef quorate
_quorate() {
  local at="" i
  local -a commands flags
  for ((i = 2; i < CURRENT; i++)); do
    case "$at/$words[i]" in
      ${paths(places).join("|")}) at="$at/$words[i]" ;;
    esac
  done
  case "$at" in
${cases.join("\n")}
  esac
  _describe command commands || _describe -o flag flags || _files
}
if [ "$funcstack[1]" = "_quorate" ]; then _quorate "$@"; else compdef _quorate quorate; fi
`;
}

function fish(places: CompletionPlaces): string {
  const lines = [...places].flatMap(([path, words]) =>
    words.map(({ word, description }) => {
      const what = word.startsWith("--") ? `-l ${word.slice(2)}` : `-f -a ${word}`;
      return `complete -c quorate -n "__quorate_at '${path}'" ${what} -d ${quoted(description)}`;
    }),
  );
  return `# fish completion for quorate
function __quorate_at
    set -l at ""
    for word in (commandline -opc)[2..]
        contains -- "$at/$word" ${paths(places).join(" ")}; and set at "$at/$word"
    end
    test "$at" = "$argv[1]"
end
${lines.join("\n")}
`;
}

/** The script of each shell. */
export const SCRIPTS = { bash, zsh, fish } as const;
