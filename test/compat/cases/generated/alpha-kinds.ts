/** Generated changes to every version of every built-in kind, with all feature gates on. */
import { cases } from "../../src/cases.ts";
import { writeBuiltinCases } from "../../src/generate/builtin-cases.ts";
import { VALID_OBJECTS } from "./valid-objects.ts";

export default cases({ alpha: true }, (c, draw) => writeBuiltinCases(c, VALID_OBJECTS, draw, (resource) => (resource.enabledByDefault ? 0.25 : 0.5)));
