import test from "ava";
import { compileDeviceExpression } from "../src/index.ts";

const FEATURES = { consumableCapacity: true, listAttributes: false };

test("a valid expression is compiled once for each use and set of features", (t) => {
  const expression = "device.allowMultipleAllocations";
  const first = compileDeviceExpression(expression, "selector", FEATURES);
  t.true("maxCost" in first);
  t.is(compileDeviceExpression(expression, "selector", FEATURES), first);
  const gatedOff = { ...FEATURES, consumableCapacity: false };
  t.true("problem" in compileDeviceExpression(expression, "selector", gatedOff));
  t.true("maxCost" in compileDeviceExpression("device.driver", "attribute", FEATURES));
  t.true("problem" in compileDeviceExpression("device.driver", "selector", FEATURES));
});
