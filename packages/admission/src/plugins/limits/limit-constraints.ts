/** Checks requests and limits against a LimitRange item; each check returns its violation, if any. */

import type { Resources } from "@quorate/kinds";
import { type JsonObject, Quantity, stringMapIn } from "@quorate/object";

/** The requests and limits that are checked. */
export interface Requirements {
  readonly requests: Resources;
  readonly limits: Resources;
}

/** The violations of min, max and maxLimitRequestRatio of `item`, resource by resource. */
export function brokenLimits(
  item: JsonObject,
  type: string,
  requested: Requirements,
  isExact: boolean,
): string[] {
  return [
    ...each(item, "min", (name, bound) => belowMin(type, name, bound, requested)),
    ...each(item, "max", (name, bound) => aboveMax(type, name, bound, requested)),
    ...each(item, "maxLimitRequestRatio", (name, bound) =>
      aboveRatio(type, name, bound, { ...requested, isExact }),
    ),
  ];
}

/** Claims have requests alone: their max bounds those. One that is as in `kept` is not checked. */
export function brokenRequests(
  item: JsonObject,
  type: string,
  requests: Resources,
  kept: Resources,
): string[] {
  const isKept = (name: string) => requests.has(name) && kept.get(name)?.compare(requests.get(name)!) === 0;
  const requested: Requirements = { requests, limits: new Map() };
  return [
    ...each(item, "min", (name, bound) =>
      isKept(name) ? undefined : belowMin(type, name, bound, requested),
    ),
    ...each(item, "max", (name, bound) => {
      if (isKept(name)) return undefined;
      const head = `maximum ${name} usage per ${type} is ${bound}`;
      const request = requests.get(name);
      if (request === undefined) return `${head}.  No request is specified`;
      return request.compare(bound) > 0 ? `${head}, but request is ${request}` : undefined;
    }),
  ];
}

function each(
  item: JsonObject,
  key: string,
  check: (name: string, bound: Quantity) => string | undefined,
): string[] {
  return Object.entries(stringMapIn(item, key)).flatMap(([name, text]) => {
    return check(name, Quantity.parse(text)) ?? [];
  });
}

function belowMin(type: string, name: string, bound: Quantity, requested: Requirements): string | undefined {
  const head = `minimum ${name} usage per ${type} is ${bound}`;
  const request = requested.requests.get(name);
  const limit = requested.limits.get(name);
  if (request === undefined) return `${head}.  No request is specified`;
  if (request.compare(bound) < 0) return `${head}, but request is ${request}`;
  if (limit !== undefined && limit.compare(bound) < 0) return `${head}, but limit is ${limit}`;
  return undefined;
}

function aboveMax(type: string, name: string, bound: Quantity, requested: Requirements): string | undefined {
  const head = `maximum ${name} usage per ${type} is ${bound}`;
  const request = requested.requests.get(name);
  const limit = requested.limits.get(name);
  if (limit === undefined) return `${head}.  No limit is specified`;
  if (limit.compare(bound) > 0) return `${head}, but limit is ${limit}`;
  if (request !== undefined && request.compare(bound) > 0) return `${head}, but request is ${request}`;
  return undefined;
}

function aboveRatio(
  type: string,
  name: string,
  bound: Quantity,
  requested: Requirements & { readonly isExact: boolean },
): string | undefined {
  const head = `${name} max limit to request ratio per ${type} is ${bound}`;
  const request = requested.requests.get(name);
  const limit = requested.limits.get(name);
  if (request === undefined || request.sign === 0) {
    return `${head}, but no request is specified or request is 0`;
  }
  if (limit === undefined || limit.sign === 0) return `${head}, but no limit is specified or limit is 0`;
  const ratio = Number(limit.milliValue()) / Number(request.milliValue());
  // Compat: earlier releases round in the same way, which rejects a few ratios that equal the bound.
  const fits = requested.isExact
    ? limit.milliValue() * 1000n <= bound.milliValue() * request.milliValue()
    : ratio * 1000 <= Number(bound.milliValue());
  if (fits) return undefined;
  return `${head}, but provided ratio is ${ratio.toFixed(6)}`;
}
