/**
 * The CLI's entry point. Every failure ends in one line on stderr and an exit code. Commands load lazily:
 * `--version` returns at once, and `store` loads nothing of the API server.
 */
import { failureLine } from "@quorate/host/failure-line";

const FAILED = 1;

/** With this flag no command runs. kube-apiserver's also takes a value. */
function hasVersionFlag(args: readonly string[]): boolean {
  const own = args.includes("--") ? args.slice(0, args.indexOf("--")) : args;
  return own.some((argument) => /^(-V|--version(=true|=raw)?)$/.test(argument));
}

async function run(words: readonly string[]): Promise<void> {
  const [name, ...args] = words;
  if ((name === "--version" || name === "-V") && args.length === 0) {
    process.stdout.write((await import("@quorate/host/version")).versionText());
  } else if (name === "--version") {
    await run(["version", ...args]);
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

run(process.argv.slice(2)).catch((error: unknown) => {
  process.stderr.write(`quorate: ${failureLine(error)}\n`);
  process.exitCode = FAILED;
});
