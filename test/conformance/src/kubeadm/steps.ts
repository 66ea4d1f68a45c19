/** The commands of docs/kubeadm.md, read from the page itself, so that what it says is what runs. */
import { readFileSync } from "node:fs";

const PAGE = new URL("../../../../docs/kubeadm.md", import.meta.url);
const BLOCK = /^( *)<!-- step: (\S+) -->\n *```sh\n([^`]*?) *```/gm;

const STEPS = new Map(
  [...readFileSync(PAGE, "utf8").matchAll(BLOCK)].map(([, indent, name, text]) => [
    name!,
    text!.replace(new RegExp(`^${indent}`, "gm"), ""),
  ]),
);

/** The shell script of the block that is marked `<!-- step: NAME -->`. */
export function getStep(name: string): string {
  const script = STEPS.get(name);
  if (script === undefined) throw new Error(`docs/kubeadm.md has no step ${name}`);
  return script;
}
