import test from "ava";
import { formatLabels } from "../src/generic/columns.ts";

test("labels are sorted with their values, so `app.kubernetes.io/name` comes before `app`", (t) => {
  t.is(
    formatLabels({ app: "web", tier: "front", "app.kubernetes.io/name": "web" }),
    "app.kubernetes.io/name=web,app=web,tier=front",
  );
});
