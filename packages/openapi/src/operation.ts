/** An OpenAPI operation, independent of the dialect: path, method, id, parameters, body and responses. */
import type { TypeName } from "@quorate/schema";

/** HTTP methods as OpenAPI spells them. */
export type Method = "get" | "put" | "post" | "delete" | "patch" | "options" | "head";

/** A query parameter: a field of an options type (its text is there), or `pretty`. */
export interface QueryParameter {
  readonly name: string;
  readonly type: "string" | "boolean" | "integer";
  readonly from: TypeName;
}

/** A parameter that is a part of the path. */
export interface PathParameter {
  readonly name: string;
  readonly description: string;
}

/** One method of one path. */
export interface Operation {
  readonly path: string;
  readonly method: Method;
  readonly id: string;
  readonly description: string;
  readonly tag: string;
  readonly query: readonly QueryParameter[];
  readonly inPath: readonly PathParameter[];
  readonly isPretty: boolean;
  /** Absent: no body. `types` are the media types of a patch. */
  readonly body?: {
    readonly model: TypeName;
    readonly required: boolean;
    readonly types?: readonly string[];
  };
  /** Status code to model; "string" is plain text. */
  readonly responses: Readonly<Record<string, TypeName>>;
  readonly media: "object" | "stream" | "custom" | "log" | "any" | "json" | "keys";
  readonly action?: string;
  readonly kind?: { readonly group: string; readonly version: string; readonly kind: string };
}

/** The prefix of the models of meta/v1. */
export const META = "io.k8s.apimachinery.pkg.apis.meta.v1.";

/** `cert-manager.k8s.io` -> `certManager`, "" -> `core`. */
export function groupTag(group: string): string {
  if (group === "") return "core";
  const [first, ...rest] = group
    .replace(/\.k8s\.io$/, "")
    .replace(/^\d/, ".")
    .split(/[.-]/);
  return first + rest.map(capitalized).join("");
}

/** `status` -> `Status`, for operation ids. */
export function capitalized(text: string): string {
  return text.slice(0, 1).toUpperCase() + text.slice(1);
}
