/** The name check of kinds whose name has the tag `+k8s:format=k8s-long-name`. */
import { checkDns1123Subdomain } from "@quorate/object";
import type { NameCheck } from "@quorate/schema";

/** An RFC 1123 subdomain; generateName is checked only through the name that it yields. */
export const longName: NameCheck = (name, isPrefix) => (isPrefix ? [] : checkDns1123Subdomain(name));
