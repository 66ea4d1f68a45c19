/**
 * Large fields of a stored message that are decoded only when somebody reads them. To every reader they are
 * ordinary properties; the encoder copies the bytes of those that nobody has touched. So binding a pod or
 * marking it for deletion costs nothing for its containers and managed fields.
 */
import type { JsonObject, JsonValue } from "@quorate/object";

const LAZY = Symbol("lazy fields");

/** One such field of one object. */
export class LazyField {
  /** With its tags; undefined once it has been read or written. */
  bytes: Buffer | undefined;
  #value: JsonValue | undefined;
  readonly #decode: (bytes: Buffer) => JsonValue | undefined;

  constructor(bytes: Buffer, decode: (bytes: Buffer) => JsonValue | undefined) {
    this.bytes = bytes;
    this.#decode = decode;
  }

  get value(): JsonValue | undefined {
    if (this.bytes !== undefined) this.value = this.#decode(this.bytes);
    return this.#value;
  }

  set value(value: JsonValue | undefined) {
    this.bytes = undefined;
    this.#value = value;
  }

  /** Of a field that is untouched. */
  copy(): LazyField {
    return new LazyField(this.bytes!, this.#decode);
  }
}

interface Holder {
  [LAZY]?: Map<string, LazyField>;
}

/** One descriptor a name, so that objects share their hidden classes. */
const descriptors = new Map<string, PropertyDescriptor>();

function descriptorOf(name: string): PropertyDescriptor {
  let descriptor = descriptors.get(name);
  if (descriptor === undefined) {
    descriptor = {
      enumerable: true,
      configurable: true,
      get(this: Holder) {
        return this[LAZY]!.get(name)!.value;
      },
      set(this: Holder, value: JsonValue) {
        this[LAZY]!.get(name)!.value = value;
      },
    };
    descriptors.set(name, descriptor);
  }
  return descriptor;
}

/** Gives an object the property `name`. */
export function defineLazily(object: JsonObject, name: string, field: LazyField): void {
  const holder = object as Holder;
  if (holder[LAZY] === undefined) Object.defineProperty(holder, LAZY, { value: new Map() });
  holder[LAZY]!.set(name, field);
  Object.defineProperty(object, name, descriptorOf(name));
}

/** The lazy field behind a property, if nobody has touched, deleted or replaced it. */
export function untouchedField(object: JsonObject, name: string): LazyField | undefined {
  const field = (object as Holder)[LAZY]?.get(name);
  const isThere =
    field?.bytes !== undefined && Object.getOwnPropertyDescriptor(object, name)?.get !== undefined;
  return isThere ? field : undefined;
}

/** Whether an object was decoded with lazy fields. */
export function hasLazyFields(object: JsonObject): boolean {
  return (object as Holder)[LAZY] !== undefined;
}

/** As `{ ...object }`, without decoding anything; a lazy field that is untouched stays so in the copy. */
export function shallowCopy<Copied extends object>(given: Copied): Copied {
  const object = given as JsonObject;
  if (!hasLazyFields(object)) return { ...given };
  const copy: JsonObject = {};
  for (const name in object) {
    const field = untouchedField(object, name);
    if (field) defineLazily(copy, name, field.copy());
    else copy[name] = object[name];
  }
  return copy as Copied;
}
