/** AlwaysAdmit, AlwaysDeny, and plugins without effect. */
import type { AdmissionPlugin, AdmissionRequest } from "../admission.ts";
import { deny } from "../rejection.ts";

/** A plugin that does nothing. */
export class Idle implements AdmissionPlugin {
  readonly name: string;

  constructor(name: string) {
    this.name = name;
  }

  concerns(): boolean {
    return false;
  }
}

/** Rejects every write: for tests of the code around admission. */
export class AlwaysDeny implements AdmissionPlugin {
  readonly name = "AlwaysDeny";

  concerns(): boolean {
    return true;
  }

  mutate(request: AdmissionRequest): void {
    this.validate(request);
  }

  validate(request: AdmissionRequest): void {
    throw deny(request, "admission control is denying all modifications");
  }
}
