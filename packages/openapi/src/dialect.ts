/** OpenAPI is published in two versions, whose schemas differ in what they can express. */

/** The OpenAPI version that is written. */
export type Dialect = "v2" | "v3";
