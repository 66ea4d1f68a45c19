/** The default gates: alpha fields are dropped, beta fields kept. */
import { cases } from "../../src/cases.ts";
import { gatedFields } from "./gated-fields.ts";
import { servedApi } from "./served-api.ts";

export default cases({}, (c) => {
  servedApi(c);
  gatedFields(c);
});
