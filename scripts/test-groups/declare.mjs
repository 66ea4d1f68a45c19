/** Stands in for `ava` while a group's files load: it collects their tests for `run-files.mjs`. */
export const declared = [];

const collect =
  (mode) =>
  (title, body, ...args) => {
    declared.push({ mode, title, run: (t) => body(t, ...args) });
  };

export default Object.assign(collect("concurrent"), { serial: collect("serial"), skip: collect("skip") });
