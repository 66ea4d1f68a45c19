/** Plugins that look at nothing, or at everything. */
import type { AdmissionPlugin, AdmissionRequest } from "../admission.ts";
import { refuse } from "../refusal.ts";

/** Stands in the list of plugins for one that has nothing to do. */
export class Idle implements AdmissionPlugin {
  readonly name: string;

  constructor(name: string) {
    this.name = name;
  }

  concerns(): boolean {
    return false;
  }
}

/** Refuses every write: for tests of what lies around admission. */
export class AlwaysDeny implements AdmissionPlugin {
  readonly name = "AlwaysDeny";

  concerns(): boolean {
    return true;
  }

  mutate(request: AdmissionRequest): void {
    this.validate(request);
  }

  validate(request: AdmissionRequest): void {
    throw refuse(request, "admission control is denying all modifications");
  }
}
