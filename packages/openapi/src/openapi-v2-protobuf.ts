/**
 * The OpenAPI v2 document as protobuf, in gnostic's openapi.v2 messages: what kubectl requests when it
 * validates kinds that no OpenAPI v3 document has, such as a List.
 */
import type { JsonObject, JsonValue } from "@quorate/object";
import { BackwardWriter } from "@quorate/schema";
import {
  any,
  anys,
  bool,
  type FieldWriter,
  fieldHead,
  holding,
  type MessageTable,
  message,
  named,
  namedMap,
  nested,
  orBoolean,
  orReference,
  repeated,
  reversed,
  string,
  strings,
  writeMessage,
} from "./gnostic-writer.ts";
import type { Section, V2Format } from "./openapi-v2-format.ts";

type Fields = MessageTable["fields"];

const operation = message(() => OPERATION);
const schema = message(() => SCHEMA);
const holdsSchema = holding(schema);

/** A parameter is the body's, or one of the others. */
const parameter: FieldWriter = (writer, number, value) => {
  const { in: place } = value as JsonObject;
  nested(writer, number, () => {
    if (place === "body") message(() => BODY_PARAMETER)(writer, 1, value);
    else if (place === "path")
      holding(
        message(() => PATH),
        4,
      )(writer, 2, value);
    else
      holding(
        message(() => QUERY),
        3,
      )(writer, 2, value);
  });
};

const parameters = repeated(orReference(parameter, () => REFERENCE));

const typeItem: FieldWriter = (writer, number, value) =>
  nested(writer, number, () => strings(writer, 1, Array.isArray(value) ? value : [value]));

const security = repeated((writer, number, value) =>
  nested(writer, number, () =>
    reversed(Object.entries(value as JsonObject), ([name, scopes]) =>
      named(writer, 1, name, () => nested(writer, 2, () => strings(writer, 1, scopes as JsonValue))),
    ),
  ),
);

/** Parameters of a path, and likewise of a header and of a form, differ in one field only. */
const PATH_PARAMETER: Fields = {
  required: [1, bool],
  in: [2, string],
  description: [3, string],
  name: [4, string],
  type: [5, string],
  format: [6, string],
  default: [9, any],
  uniqueItems: [19, bool],
};

const QUERY_PARAMETER: Fields = {
  required: [1, bool],
  in: [2, string],
  description: [3, string],
  name: [4, string],
  type: [6, string],
  format: [7, string],
  default: [10, any],
  uniqueItems: [20, bool],
};

const DOCUMENT: MessageTable = {
  fields: {
    swagger: [1, string],
    info: [2, message(() => INFO)],
    parameters: [10, namedMap(parameter)],
    security: [12, security],
    securityDefinitions: [
      13,
      namedMap(
        holding(
          message(() => API_KEY),
          2,
        ),
      ),
    ],
  },
  extensions: 16,
};

const INFO: MessageTable = {
  fields: { title: [1, string], version: [2, string], description: [3, string] },
  extensions: 7,
};

const PATH_ITEM: MessageTable = {
  fields: {
    get: [2, operation],
    put: [3, operation],
    post: [4, operation],
    delete: [5, operation],
    options: [6, operation],
    head: [7, operation],
    patch: [8, operation],
    parameters: [9, parameters],
  },
  extensions: 10,
};

const OPERATION: MessageTable = {
  fields: {
    tags: [1, strings],
    summary: [2, string],
    description: [3, string],
    operationId: [5, string],
    produces: [6, strings],
    consumes: [7, strings],
    parameters: [8, parameters],
    responses: [9, namedMap(holding(message(() => RESPONSE)), 1)],
    schemes: [10, strings],
    deprecated: [11, bool],
  },
  extensions: 13,
};

const BODY_PARAMETER: MessageTable = {
  fields: {
    description: [1, string],
    name: [2, string],
    in: [3, string],
    required: [4, bool],
    schema: [5, schema],
  },
  extensions: 6,
};

const PATH: MessageTable = { fields: PATH_PARAMETER, extensions: 22 };

const QUERY: MessageTable = { fields: QUERY_PARAMETER, extensions: 23 };

const REFERENCE: MessageTable = { fields: { $ref: [1, string], description: [2, string] }, extensions: 0 };

const RESPONSE: MessageTable = {
  fields: { description: [1, string], schema: [2, holdsSchema] },
  extensions: 5,
};

const SCHEMA: MessageTable = {
  fields: {
    $ref: [1, string],
    format: [2, string],
    title: [3, string],
    description: [4, string],
    default: [5, any],
    required: [19, strings],
    enum: [20, anys],
    additionalProperties: [21, orBoolean(schema)],
    type: [22, typeItem],
    items: [23, holdsSchema],
    properties: [25, namedMap(schema)],
  },
  extensions: 31,
};

const API_KEY: MessageTable = {
  fields: { type: [1, string], name: [2, string], in: [3, string], description: [4, string] },
  extensions: 5,
};

/** The field of each section in the document, that of its entries, and the writer of their values. */
const SECTIONS = {
  paths: { number: 8, entry: 2, write: message(() => PATH_ITEM) },
  definitions: { number: 9, entry: 1, write: schema },
} as const;

/** The document as gnostic's `Document`. */
export const V2_PROTOBUF: V2Format = {
  member(section, name, value) {
    const { entry, write } = SECTIONS[section];
    return written((writer) => named(writer, entry, name, () => write(writer, 2, value)));
  },
  pieces: ({ before, paths, definitions, after }) => [
    written((writer) => writeMessage(writer, DOCUMENT, before)),
    headOf("paths", paths),
    ...paths,
    headOf("definitions", definitions),
    ...definitions,
    written((writer) => writeMessage(writer, DOCUMENT, after)),
  ],
};

function headOf(section: Section, members: readonly Buffer[]): Buffer {
  const length = members.reduce((sum, member) => sum + member.length, 0);
  return written((writer) => fieldHead(writer, SECTIONS[section].number, length));
}

function written(write: (writer: BackwardWriter) => void): Buffer {
  const writer = new BackwardWriter();
  write(writer);
  return writer.finish();
}
