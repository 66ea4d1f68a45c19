/** Stands in for `ava` while a group's files load: it collects their tests and hooks for `run-files.mjs`. */
export const declared = [];

const collect =
  (type) =>
  (title, body, ...args) => {
    declared.push({ type, title, run: (t) => body(t, ...args) });
  };
const collectHook = (type) => (run) => collect(type)("", run);

export default Object.assign(collect("concurrent"), {
  serial: collect("serial"),
  skip: collect("skip"),
  before: collectHook("before"),
  beforeEach: collectHook("beforeEach"),
  after: { always: collectHook("after") },
});
