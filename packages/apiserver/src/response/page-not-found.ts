/**
 * The 404 of a path that no part of the server knows. Compat: kube-apiserver sends it as plain text, while
 * paths of its own groups get a Status.
 */
import { resourceNotFound } from "@quorate/object";
import type { SchemaRegistry } from "@quorate/schema";
import type { Exchange } from "../exchange.ts";

/** The content type of plain responses. */
export const PLAIN_TEXT = "text/plain; charset=utf-8";
const PAGE = Buffer.from("404 page not found\n");

/**
 * For an unknown version or resource: throws a 404 Status in a built-in group, otherwise sends the plain 404.
 */
export function sendNotFoundInGroup(exchange: Exchange, schema: SchemaRegistry, group: string): void {
  if (schema.findGroup(group) !== undefined) throw resourceNotFound();
  sendPageNotFound(exchange);
}

/** Sends the plain 404. */
export function sendPageNotFound(exchange: Exchange): void {
  exchange.respond(404, PLAIN_TEXT, PAGE, { "x-content-type-options": "nosniff" });
}
