/** Generated changes to every built-in kind that is served by default. */
import { cases } from "../../src/cases.ts";
import { writeBuiltinCases } from "../../src/generate/builtin-cases.ts";
import { VALID_OBJECTS } from "./valid-objects.ts";

export default cases({}, (c, draw) => writeBuiltinCases(c, VALID_OBJECTS, draw, (resource) => (resource.enabledByDefault ? 1 : 0)));
