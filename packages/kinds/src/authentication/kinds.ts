/** The kinds of the authentication.k8s.io API group. */
import type { ApiGroup } from "../api-group.ts";
import { authenticationDefaults } from "./defaults.ts";

/** The rules, columns and defaults of each kind. */
export const authenticationGroup: ApiGroup = {
  name: "authentication.k8s.io",
  kinds: {},
  defaults: authenticationDefaults,
};
