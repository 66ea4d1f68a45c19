/** Domain-prefixed paths, such as `acme.io/foo`: the names of controllers, and the keys of a user's extra. */
import { type FieldError, invalid, required } from "./field-error.ts";
import { checkDns1123Subdomain } from "./names.ts";

const HTTP_PATH = String.raw`[A-Za-z0-9/\-._~%!$&'()*+,;=:]+`;
const HTTP_PATH_PATTERN = new RegExp(`^${HTTP_PATH}$`);

/** What is wrong with it, in kube-apiserver's messages. */
export function validateDomainPath(field: string, text: string): FieldError[] {
  if (text === "") return [required(field)];
  const slash = text.indexOf("/");
  if (slash <= 0 || slash === text.length - 1)
    return [invalid(field, text, 'must be a domain-prefixed path (such as "acme.io/foo")')];
  const [domain, path] = [text.slice(0, slash), text.slice(slash + 1)];
  const errors = checkDns1123Subdomain(domain).map((why) => invalid(field, domain, why));
  if (HTTP_PATH_PATTERN.test(path)) return errors;
  return [...errors, invalid(field, path, `Invalid path (regex used for validation is '${HTTP_PATH}')`)];
}
