import { plainObject } from "@quorate/registry";
import test from "ava";
import { NodeReferences } from "../src/authorization/node/node-references.ts";

test("a volume that names one secret twice, as CSI volumes do, can be updated and removed", (t) => {
  const references = new NodeReferences(() => [claim]);
  const [volume, claim, secret] = ["persistentvolumes//v", "persistentvolumeclaims/ns/c", "secrets/ns/s"];
  references.setSource("pods/ns/p", "n1", plainObject({ kind: "Pod", apiVersion: "v1", metadata: {} }));
  references.setVolume(volume, claim, [secret, secret]);
  references.setVolume(volume, claim, [secret, secret]);
  t.true(references.reaches("n1", secret));
  references.removeVolume(volume);
  t.false(references.reaches("n1", secret));
});
