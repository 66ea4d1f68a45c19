import {
  effectiveVersion,
  KUBERNETES,
  KUBERNETES_VERSION,
  RELEASE_MINORS,
  versionText,
} from "@quorate/base/kubernetes-version";
import test from "ava";
import { byProfile, loadCaseFiles } from "../src/case-file.ts";
import { check, describe, type FileResult, isFailure } from "../src/check.ts";
import { recordingsOf } from "../src/recording.ts";

for (const files of byProfile(await loadCaseFiles([]))) {
  let results: Promise<FileResult[]> | undefined;
  for (const { name } of files) {
    test.serial(`${name} gets the responses that kube-apiserver gave`, async (t) => {
      results ??= check(files, recordingsOf(KUBERNETES_VERSION));
      const { error, compared, findings } = (await results).find((result) => result.name === name)!;
      t.is(error, undefined);
      t.true(compared > 0);
      const failures = findings.filter(isFailure).map((finding) => describe(finding));
      t.is(failures.length, 0, failures.slice(0, 10).join("\n"));
    });
  }
}

// Not serial: the releases run side by side in this process.
for (const release of RELEASE_MINORS.filter((minor) => minor !== KUBERNETES.minor)) {
  test(`${versionText(release)} has the fields, resources and rules of its kube-apiserver`, async (t) => {
    const sample = await loadCaseFiles([release > KUBERNETES.minor ? "releases/newest" : "releases/rules"]);
    const [result] = await check(sample, recordingsOf(versionText(release)), effectiveVersion(release));
    t.is(result!.error, undefined);
    t.true(result!.compared > 0);
    const failures = result!.findings.filter(isFailure).map((finding) => describe(finding));
    t.deepEqual(failures, []);
  });
}
