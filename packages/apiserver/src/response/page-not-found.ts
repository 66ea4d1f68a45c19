/**
 * The 404 of a path that no part of the server knows. Compat: the reference answers it as text, while paths
 * of its own groups get a Status.
 */
import { resourceNotFound } from "@quorate/object";
import type { SchemaRegistry } from "@quorate/schema";
import type { Exchange } from "../exchange.ts";

/** The content type of plain answers. */
export const PLAIN_TEXT = "text/plain; charset=utf-8";
const PAGE = Buffer.from("404 page not found\n");

/**
 * Where a group has no such version or resource: throws a 404 Status, or sends the page for a group of
 * others.
 */
export function answerNothingInGroup(exchange: Exchange, schema: SchemaRegistry, group: string): void {
  if (schema.findGroup(group) !== undefined) throw resourceNotFound();
  answerPageNotFound(exchange);
}

/** Sends it. */
export function answerPageNotFound(exchange: Exchange): void {
  exchange.answer(404, PLAIN_TEXT, PAGE, { "x-content-type-options": "nosniff" });
}
