/** A line diff of two strings, with context lines. */

const AROUND = 2;
/** Above this many cells, a changed part is shown as removed and added in full. */
const CELLS_MAX = 4_000_000;

/**
 * @param {string} before
 * @param {string} after
 * @returns {{ sign: "+" | "-" | " ", text: string }[]}
 */
export function lineDiff(before, after) {
  const [a, b] = [before.split("\n"), after.split("\n")];
  let start = 0;
  while (start < a.length && start < b.length && a[start] === b[start]) start++;
  let end = 0;
  while (end < a.length - start && end < b.length - start && a[a.length - 1 - end] === b[b.length - 1 - end])
    end++;
  const middle = changed(a.slice(start, a.length - end), b.slice(start, b.length - end));
  const same = (/** @type {string[]} */ lines) =>
    lines.map((text) => ({ sign: /** @type {const} */ (" "), text }));
  const all = [
    ...same(a.slice(Math.max(0, start - AROUND), start)),
    ...middle,
    ...same(a.slice(a.length - end).slice(0, AROUND)),
  ];
  return near(all);
}

/**
 * By the longest common subsequence of lines.
 *
 * @param {string[]} a
 * @param {string[]} b
 * @returns {{ sign: "+" | "-" | " ", text: string }[]}
 */
function changed(a, b) {
  const gone = a.map((text) => ({ sign: /** @type {const} */ ("-"), text }));
  const come = b.map((text) => ({ sign: /** @type {const} */ ("+"), text }));
  if (a.length * b.length > CELLS_MAX || a.length === 0 || b.length === 0) return [...gone, ...come];
  const width = b.length + 1;
  const lengths = new Uint32Array((a.length + 1) * width);
  const at = (/** @type {number} */ i, /** @type {number} */ j) =>
    /** @type {number} */ (lengths[i * width + j]);
  for (let i = a.length - 1; i >= 0; i--) {
    for (let j = b.length - 1; j >= 0; j--) {
      lengths[i * width + j] = a[i] === b[j] ? at(i + 1, j + 1) + 1 : Math.max(at(i + 1, j), at(i, j + 1));
    }
  }
  /** @type {{ sign: "+" | "-" | " ", text: string }[]} */
  const out = [];
  let [i, j] = [0, 0];
  while (i < a.length && j < b.length) {
    if (a[i] === b[j]) {
      out.push({ sign: " ", text: /** @type {string} */ (a[i]) });
      i++;
      j++;
    } else if (at(i + 1, j) >= at(i, j + 1)) out.push(/** @type {typeof gone[0]} */ (gone[i++]));
    else out.push(/** @type {typeof come[0]} */ (come[j++]));
  }
  return [...out, ...gone.slice(i), ...come.slice(j)];
}

/**
 * Without what is far from any change.
 *
 * @param {{ sign: "+" | "-" | " ", text: string }[]} lines
 */
function near(lines) {
  return lines.filter((line, at) => {
    return (
      line.sign !== " " ||
      lines.slice(Math.max(0, at - AROUND), at + AROUND + 1).some(({ sign }) => sign !== " ")
    );
  });
}
