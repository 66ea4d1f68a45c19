import { KUBERNETES_VERSION } from "@quorate/base/kubernetes-version";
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
