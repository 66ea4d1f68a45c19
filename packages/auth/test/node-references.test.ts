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

test("a secret of many volumes is reached while one that is bound to a claim of the node names it", (t) => {
  const claimOf = (at: number) => `persistentvolumeclaims/ns/c${at}`;
  const secret = "secrets/ns/s";
  const pod = (name: string) => plainObject({ kind: "Pod", apiVersion: "v1", metadata: { name } });
  const references = new NodeReferences(({ name }) => [claimOf(Number(name)), "configmaps/ns/a"]);
  references.setSource("pods/ns/7", "n1", pod("7"));
  references.setSource("pods/ns/100", "n2", pod("100"));
  for (let at = 0; at < 100; at++) references.setVolume(`persistentvolumes//v${at}`, claimOf(at), [secret]);
  references.setVolume("persistentvolumes//released", claimOf(7), [secret]);
  t.true(references.reaches("n1", secret));
  t.false(references.reaches("n2", secret));
  references.removeVolume("persistentvolumes//released");
  t.true(references.reaches("n1", secret));
  references.setVolume("persistentvolumes//v7", claimOf(100), [secret]);
  t.false(references.reaches("n1", secret));
  t.true(references.reaches("n2", secret));
});
