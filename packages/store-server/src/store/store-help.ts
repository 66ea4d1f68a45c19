/** The usage, --help and --version output of `quorate store`. */
import { VERSION as ETCD_VERSION } from "@quorate/etcd-api";
import { ownVersion } from "@quorate/host/version";
import { FLAG_GROUPS } from "./store-flags.ts";

const COLUMN = 46;

/** Printed after a flag error. */
export const USAGE_LINES = `
Usage:

  quorate store [flags]
    Start a store member that serves the etcd v3 API.

  quorate store --version
    Show the version.

  quorate store -h | --help
    Show the flags.

  quorate store --config-file
    Path to the configuration file. Other flags and environment variables are then ignored.
`;

/** All flags with their defaults. */
export function helpText(): string {
  let text = USAGE_LINES;
  for (const [heading, flags] of FLAG_GROUPS) {
    text += `\n${heading}:\n`;
    for (const [name, [kind, initial, description]] of Object.entries(flags)) {
      const shown = kind === "bool" || kind === "uint" || kind === "int" ? initial : `'${initial}'`;
      text += `  ${`--${name} ${shown}`.padEnd(COLUMN)} ${description}\n`;
    }
  }
  return text;
}

/** As etcd's `--version`; tools read the first line. */
export function versionText(): string {
  return [
    `etcd Version: ${ETCD_VERSION}`,
    `Git SHA: quorate-${ownVersion()}`,
    `Go Version: none (Node ${process.versions.node})`,
    `Go OS/Arch: ${process.platform}/${process.arch === "x64" ? "amd64" : process.arch}`,
    "",
  ].join("\n");
}
