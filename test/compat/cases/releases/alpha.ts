/** What a release serves with all gates and API versions. */
import { cases } from "../../src/cases.ts";
import { bootstrapObjects, discovery } from "./served-api.ts";

export default cases({ alpha: true }, (c) => {
  discovery(c);
  bootstrapObjects(c);
});
