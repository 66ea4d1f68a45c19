/**
 * The descriptions of types and fields, and the published schemas of types with their own encoding. Only
 * OpenAPI needs them, so the large file is loaded on the first OpenAPI request and then cached.
 */
import type { JsonObject } from "@quorate/object";
import type { ReleaseDifferences, TypeName } from "@quorate/schema";

interface DescriptionFile {
  readonly texts: readonly string[];
  /** Numbers of texts: of the type itself, then of its own (not embedded) fields in order. */
  readonly types: Readonly<Record<string, string>>;
  readonly leaves: Readonly<Record<string, { readonly v3: JsonObject; readonly v2?: JsonObject }>>;
}

/** Descriptions by type and field. */
export class Descriptions {
  readonly #file: DescriptionFile;
  readonly #differences: ReleaseDifferences | undefined;

  constructor(file: DescriptionFile, differences?: ReleaseDifferences) {
    this.#differences = differences;
    this.#file = file;
  }

  /**
   * Descriptions of a type: its own first, then one for each own field in the order of the tables; "" where
   * there is none.
   */
  textsOf(type: TypeName): readonly string[] {
    const texts =
      this.#differences?.descriptions[type] ?? this.#file.types[type]?.split(" ").map(Number) ?? [];
    return texts.map((text) => (typeof text === "string" ? text : (this.#file.texts[text] ?? "")));
  }

  /** The published schema of a type with an encoding of its own (Time, Quantity, Patch, ...). */
  leaf(type: TypeName, dialect: "v2" | "v3"): JsonObject | undefined {
    const leaf = this.#differences?.leaves[type] ?? this.#file.leaves[type];
    return dialect === "v2" ? (leaf?.v2 ?? leaf?.v3) : leaf?.v3;
  }
}

/** The texts of the default release, or of the one with these differences. The file is read once. */
export async function loadDescriptions(differences?: ReleaseDifferences): Promise<Descriptions> {
  const file = await import("@quorate/schema/descriptions.json", { with: { type: "json" } });
  return new Descriptions(file.default as DescriptionFile, differences);
}
