/**
 * Hides the values in a Secret's YAML, as the server formats it. Annotations are hidden too: kubectl and
 * other tools copy the whole Secret into one.
 */

const MASK = "••••••••";
/** A block's header, and its lines: those that are empty or indented further. */
const BLOCK = /(?<=^|\n)( *)(data|stringData|annotations):\n((?:(?:\1 [^\n]*)?\n)+)/g;

/**
 * A function that masks revisions of one Secret, the newest first. It numbers a key's earlier values, so
 * that a diff shows which keys have changed.
 */
export function secretMasker() {
  /** @type {Map<string, string[]>} */
  const seen = new Map();
  /** @param {string} entry @param {string} indent */
  const maskEntry = (entry, indent) => {
    const key = /^ *(?:\? )?(["']?[\w./-]+["']?)(?::|\n)/.exec(entry)?.[1] ?? "?";
    const values = seen.get(indent + key) ?? [];
    if (!values.includes(entry)) values.push(entry);
    seen.set(indent + key, values);
    const age = values.indexOf(entry);
    return `${indent}${key}: ${MASK}${age > 0 ? ` (earlier value ${age})` : ""}\n`;
  };
  /** @param {string} text */
  return (text) =>
    text.replace(BLOCK, (_, outer, name, /** @type {string} */ lines) => {
      const indent = `${outer}  `;
      const entries = lines.split(new RegExp(`(?<=\\n)(?=${indent}[^ :\\n])`));
      return `${outer}${name}:\n${entries.map((entry) => maskEntry(entry, indent)).join("")}`;
    });
}
