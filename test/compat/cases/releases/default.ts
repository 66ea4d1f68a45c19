/** What a release serves by default. */
import { cases } from "../../src/cases.ts";
import { bootstrapObjects, discovery, openApi } from "./served-api.ts";

export default cases({}, (c) => {
  discovery(c);
  bootstrapObjects(c);
  openApi(c);
});
