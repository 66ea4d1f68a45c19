/** Formats errors like apimachinery's Aggregate: deduplicated, and in brackets if there are several. */
export function aggregateText(errors: Iterable<string>): string {
  const texts = [...new Set(errors)];
  return texts.length === 1 ? texts[0]! : `[${texts.join(", ")}]`;
}
