/** Which tests a run takes, and which can't run on this cluster. */

/** Tests that fail whatever the API server is. */
const UNSUPPORTED: readonly (readonly [test: RegExp, reason: string])[] = [
  [/^\[sig-node\] ImageVolume /, "image volumes need containerd 2.1; Debian 12 has 1.6"],
];

/** The options that narrow a run. */
export interface Selection {
  readonly focus?: RegExp;
  readonly skip?: RegExp;
  /** Every `count`th test, from the `index`th (from 1) on. */
  readonly part?: { readonly index: number; readonly count: number };
}

/** Why a test can't run here, if so. */
export function findUnsupportedReason(test: string): string | undefined {
  return UNSUPPORTED.find(([pattern]) => pattern.test(test))?.[1];
}

/** The `[Conformance]` tests in the output of `e2e.test --list-tests`, sorted. */
export function parseTestList(output: string): string[] {
  const names = [...output.matchAll(/^\s+\S+:\d+: (.*\[Conformance\].*)$/gm)].map((match) =>
    match[1]!.trim(),
  );
  return names.sort();
}

/** The parts of one `count` are disjoint and together have all tests that focus and skip leave. */
export function selectTests(tests: readonly string[], { focus, skip, part }: Selection): string[] {
  return tests
    .filter((test) => (focus?.test(test) ?? true) && !skip?.test(test))
    .filter((_, position) => !part || position % part.count === part.index - 1);
}
