/**
 * `hide` (prepack) renames the `prepare` script in ./package.json, and `restore` (postpack) renames it back.
 * A git URL needs that script, but in a tarball npm warns of it as an install script.
 */
import { readFileSync, writeFileSync } from "node:fs";

const NAMES = ['"prepare":', '"prepare-from-git":'];
const [from, to] = process.argv[2] === "hide" ? NAMES : NAMES.toReversed();

writeFileSync("package.json", readFileSync("package.json", "utf8").replace(from, to));
