/** The kinds whose writes touch more than the object itself, by `group/Kind`. */
import type { ResourceTable } from "@quorate/schema";
import { crdHooks } from "../crd/crd-hooks.ts";
import type { KindHooks } from "../verbs/write-environment.ts";
import { namespaceHooks } from "./namespace-hooks.ts";
import { priorityClassHooks } from "./priority-class-hooks.ts";

const NO_HOOKS: KindHooks = {};

/** `service` is created for each server: it reads other resources. */
export function kindHooks(resource: ResourceTable, service: KindHooks): KindHooks {
  if (resource.kind === "CustomResourceDefinition") return crdHooks;
  if (resource.kind === "PriorityClass" && resource.group === "scheduling.k8s.io") return priorityClassHooks;
  if (resource.group !== "") return NO_HOOKS;
  if (resource.kind === "Namespace") return namespaceHooks;
  return resource.kind === "Service" ? service : NO_HOOKS;
}
