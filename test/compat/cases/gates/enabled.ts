/** All gates enabled: every field is kept. */
import { cases } from "../../src/cases.ts";
import { gatedFields } from "./gated-fields.ts";
import { podGroups, servedApi } from "./served-api.ts";

export default cases({ alpha: true }, (c) => {
  servedApi(c);
  gatedFields(c);
  podGroups(c);
});
