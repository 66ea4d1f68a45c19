/** What control planes for tests cost: many side by side; fork, reset and history among many objects. */
import { execFile } from "node:child_process";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import type { Experiment, Finding } from "./experiment.ts";

const PROGRAM = fileURLToPath(new URL("./test-planes-program.ts", import.meta.url));
const OBJECTS_AND_PLANES = { smoke: ["100", "1"], full: ["100000", "50"] };

/** The reference has nothing like it. */
export const testPlanes: Experiment = {
  name: "test-planes",
  title: "control planes for tests: start, fork, reset, history",
  run: async ({ size }) => {
    const args = ["--expose-gc", PROGRAM, ...OBJECTS_AND_PLANES[size]];
    const { stdout } = await promisify(execFile)(process.execPath, args);
    const figures = JSON.parse(stdout) as Pick<Finding, "name" | "value" | "unit">[];
    return figures.map((figure) => ({ experiment: "test-planes", side: "quorate", ...figure }));
  },
};
