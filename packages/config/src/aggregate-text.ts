/**
 * Several errors in one text, as the reference prints them: one stands alone, more in brackets, each once.
 */
export function aggregateText(errors: Iterable<string>): string {
  const texts = [...new Set(errors)];
  return texts.length === 1 ? texts[0]! : `[${texts.join(", ")}]`;
}
