import type * as asn1js from "asn1js";

/** The library, loaded at the first call. */
export function loadAsn1js(): typeof asn1js;
