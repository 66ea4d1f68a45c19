/** Generated schemas, valid and invalid, and custom resources for the valid ones. */
import { cases } from "../../src/cases.ts";
import { writeCustomResourceCases } from "../../src/generate/custom-resource-cases.ts";

export default cases({}, writeCustomResourceCases);
