/**
 * How the generated tables of another Kubernetes release differ from those of the default one. A release's
 * file is loaded only by a server that is started as that release. Nothing of the default release is removed:
 * objects are stored in its versions, whichever release is served.
 */
import type { JsonObject } from "@quorate/object";
import { RELEASE_FILES } from "./generated/releases/index.ts";
import type { TypeName } from "./kind.ts";

type Table<Value> = Readonly<Record<string, Value>>;

/** The content of one `generated/releases/<release>.json`. Each table has only what is new or different. */
export interface ReleaseDifferences {
  /** In the notation of types.json. */
  readonly types: Table<string>;
  /** Struct names by `apiVersion`, then kind. */
  readonly kinds: Table<Table<TypeName>>;
  /** In the notation of validation-tags.json; "" for a struct that has no rules in this release. */
  readonly validationTags: Table<string>;
  /** As in descriptions.json; a number is the position of a text of the default release. */
  readonly descriptions: Table<readonly (string | number)[]>;
  /** The published schemas of types with an encoding of their own. */
  readonly leaves: Table<{ readonly v3: JsonObject; readonly v2?: JsonObject }>;
  /**
   * Every API version as `<group>/<version>`, in the order of discovery, with all its resources: the name of
   * one that is as in the default release, otherwise its row of resources.json with `gate` and `lifecycle`.
   */
  readonly versions: Table<readonly (string | JsonObject)[]>;
  /** Paths by gate, by `<Kind>.<group>`: fields with a `+featureGate` tag that the default release lacks. */
  readonly gatedFields: Table<Table<readonly string[]>>;
  /** By `<kind>/<namespace>/<name>`; null for one that the release does not have. */
  readonly bootstrapObjects: Table<JsonObject | null>;
  /** The same for gated-roles.json. */
  readonly gatedRoles: Table<JsonObject | null>;
}

/**
 * The differences of a release, by its minor version; undefined for the default release. Not to be changed.
 */
export async function loadReleaseDifferences(minor: number): Promise<ReleaseDifferences | undefined> {
  return (await RELEASE_FILES[minor]?.())?.default as ReleaseDifferences | undefined;
}
