/**
 * The CLI's entry point. Every failure ends in one line on stderr and an exit code. Commands load lazily:
 * `--version` returns at once, and `store` loads nothing of the API server.
 */
import { exitCodeOf, failureLine } from "@quorate/host/failure-line";
import { handleOutputErrors } from "./terminal/output-errors.ts";

/** With this flag no command runs. kube-apiserver's also takes a value. */
function hasVersionFlag(args: readonly string[]): boolean {
  const own = args.includes("--") ? args.slice(0, args.indexOf("--")) : args;
  return own.some((argument) => /^(-V|--version(=(1|t|T|true|TRUE|True|raw))?)$/.test(argument));
}

async function run(words: readonly string[]): Promise<void> {
  const [name, ...args] = words;
  if (hasVersionFlag(words.slice(0, 1))) {
    // `version` takes -o; any other word would be a command.
    if (/^(-o|--output)/.test(args[0] ?? "")) await run(["version", ...args]);
    else process.stdout.write((await import("@quorate/host/version")).versionText());
  } else if (name === "store") {
    // Its flags are read as etcd reads them.
    await (await import("@quorate/store-server/run-store")).runStore(args);
  } else if (hasVersionFlag(args)) {
    const { versionText, kubeApiserverVersionText } = await import("@quorate/host/version");
    process.stdout.write(name === "serve" ? kubeApiserverVersionText() : versionText());
  } else if (name === "help") {
    await run([...args, "--help"]);
  } else {
    await (await import("./commands/run-program.ts")).runProgram(words);
  }
}

handleOutputErrors();
run(process.argv.slice(2)).catch((error: unknown) => {
  process.stderr.write(`quorate: ${failureLine(error)}\n`);
  process.exitCode = exitCodeOf(error);
});
