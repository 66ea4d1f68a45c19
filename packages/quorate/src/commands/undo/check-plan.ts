/** Finds out before the first write whether the caller's permissions and admission allow a whole plan. */
import { CodedError } from "@quorate/base";
import { objectIn, objectsIn, stringIn, stringsIn } from "@quorate/object";
import { send } from "./apply-plan.ts";
import { resourceOfCrd } from "./find-objects.ts";
import { CRDS } from "./kind-rules.ts";
import type { Plan, Step } from "./make-plan.ts";
import { nameOf, resourceName, type UndoApi } from "./undo-api.ts";

const RBAC = "rbac.authorization.k8s.io";
const PROBLEMS_SHOWN_MAX = 5;

/**
 * Rejects with FORBIDDEN. Writes are tried as dry runs, except those that need an object which the plan has
 * yet to create.
 */
export async function checkPlan(api: UndoApi, plan: Plan): Promise<void> {
  const { steps } = plan;
  const problems = new Set<string>();
  const need = async (verb: string, of: { group: string; plural: string }, namespace = "", name = "") => {
    if (await api.may({ verb, group: of.group, resource: of.plural, namespace, name })) return;
    problems.add(`you may not ${verb} ${resourceName(of)}${namespace && ` in ${namespace}`}`);
  };
  const created = new Map(steps.filter(({ action }) => action === "create").map((one) => [nameOf(one), one]));
  for (const step of steps) {
    const { action, resource, object } = step;
    const { namespace = "", name = "" } = object.metadata;
    if (action === "create") await need("create", resource, namespace);
    if (action === "revert") await need("update", resource, namespace, name);
    await need("patch", resource, namespace, action === "create" ? "" : name);
    if (step.volume) await need("patch", { group: "", plural: "persistentvolumes" });
    if (resourceName(resource) === CRDS && action === "create") {
      for (const verb of ["list", "create", "patch"]) await need(verb, resourceOfCrd(step));
    }
  }
  for (const step of problems.size > 0 ? [] : steps) {
    if (step.action === "mend") continue;
    const role = objectIn(step.object, "roleRef");
    const { namespace } = step.object.metadata;
    const roleKind = stringIn(role, "kind").toLowerCase();
    const needed = [
      `namespace/${namespace}`,
      `serviceaccount/${stringIn(step.object.spec, "serviceAccountName")} in ${namespace}`,
      `priorityclass/${stringIn(step.object.spec, "priorityClassName")}`,
      `${roleKind}/${stringIn(role, "name")}${roleKind === "role" ? ` in ${namespace}` : ""}`,
    ];
    const shown = nameOf(step, plan.namespace);
    if (!needed.some((name) => created.has(name))) {
      const { status, body } = await send(api, step, true);
      if (status >= 400 && status !== 409) problems.add(`${shown}: ${stringIn(body, "message")}`);
    } else if (step.resource.group === RBAC && !(await mayGrant(api, step, created.get(needed[3]!)))) {
      problems.add(`${shown} grants permissions that you don't have`);
    }
  }
  if (problems.size === 0) return;
  const shown = [...problems].slice(0, PROBLEMS_SHOWN_MAX).join("; ");
  const more = problems.size > PROBLEMS_SHOWN_MAX ? `; and ${problems.size - PROBLEMS_SHOWN_MAX} more` : "";
  throw new CodedError("FORBIDDEN", `nothing was changed: ${shown}${more}`);
}

/** RBAC's escalation prevention, for a role or binding that can't be tried as a dry run. */
async function mayGrant(api: UndoApi, { resource, object }: Step, plannedRole?: Step): Promise<boolean> {
  const { namespace = "" } = object.metadata;
  const reference = objectIn(object, "roleRef");
  const isBinding = resource.kind.endsWith("Binding");
  const name = isBinding ? stringIn(reference, "name") : "";
  const roles = isBinding ? `${stringIn(reference, "kind").toLowerCase()}s` : resource.plural;
  const override = { verb: isBinding ? "bind" : "escalate", group: RBAC, resource: roles, namespace, name };
  if (await api.may(override)) return true;
  const scope = roles === "roles" ? `/namespaces/${namespace}` : "";
  const path = `/apis/${RBAC}/v1${scope}/${roles}/${encodeURIComponent(name)}`;
  const role = isBinding ? (plannedRole?.object ?? (await api.find(path))) : object;
  if (typeof role === "string") return false;
  for (const rule of objectsIn(role, "rules")) {
    const names = stringsIn(rule, "resourceNames");
    const wanted = stringsIn(rule, "verbs").flatMap((verb) =>
      stringsIn(rule, "apiGroups").flatMap((group) =>
        stringsIn(rule, "resources").flatMap((path) => {
          const [resource = "", subresource = ""] = path.split("/");
          return (names.length > 0 ? names : [""]).map((name) => ({
            verb,
            group,
            resource,
            subresource,
            name,
          }));
        }),
      ),
    );
    for (const one of wanted) if (!(await api.may({ ...one, namespace }))) return false;
  }
  return true;
}
