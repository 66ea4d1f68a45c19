/** The types of the objects that tests send and receive. */

// biome-ignore-start lint/suspicious/noExplicitAny: unknown would need a cast for each read.
/** The value of a field that a test reads without a type of its own. */
export type Unchecked = any;
// biome-ignore-end lint/suspicious/noExplicitAny: only this type.

/** What can be sent, such as the models of @kubernetes/client-node, whose fields are all optional. */
export interface ObjectInput {
  readonly apiVersion?: string | undefined;
  readonly kind?: string | undefined;
  readonly metadata?: object | undefined;
}

/** The metadata of an object that the API server has stored. */
export interface StoredMetadata {
  name: string;
  namespace?: string;
  uid: string;
  resourceVersion: string;
  [field: string]: Unchecked;
}

/** A `T` as a write returns it. */
export type Stored<T> = T & { apiVersion: string; kind: string; metadata: StoredMetadata };

/** What a read returns unless the test names a type. */
export type StoredObject = Stored<{ [field: string]: Unchecked }>;
