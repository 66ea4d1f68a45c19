/**
 * The user that admission sees when a built-in controller writes: the service account of the same controller
 * in kube-controller-manager.
 */
import { type Admission, admittedStores } from "@quorate/admission";
import type { UserInfo } from "@quorate/auth";
import type { ControllerName } from "@quorate/controllers";
import type { ObjectStores } from "@quorate/registry";

const NAMESPACE = "kube-system";
/** Service accounts that are not named like their controllers. */
const ACCOUNTS: Readonly<Partial<Record<ControllerName, string>>> = {
  "garbage-collector-controller": "generic-garbage-collector",
  "serviceaccount-controller": "service-account-controller",
  "root-ca-certificate-publisher-controller": "root-ca-cert-publisher",
  "persistentvolumeclaim-protection-controller": "pvc-protection-controller",
  "persistentvolume-protection-controller": "pv-protection-controller",
};

function userOf(controller: ControllerName): UserInfo {
  const account = ACCOUNTS[controller] ?? controller;
  return {
    name: `system:serviceaccount:${NAMESPACE}:${account}`,
    uid: "",
    groups: ["system:serviceaccounts", `system:serviceaccounts:${NAMESPACE}`, "system:authenticated"],
    extra: {},
  };
}

/** The stores that each controller writes to. `open` is called with the first write of any controller. */
export function storesOfControllers(
  stores: ObjectStores,
  open: () => Promise<Admission>,
): { of(controller: ControllerName): ObjectStores; stop(): Promise<void> } {
  let admission: Promise<Admission> | undefined;
  const find = (): Promise<Admission> => {
    admission ??= open();
    return admission;
  };
  return {
    of: (controller) => admittedStores(stores, find, userOf(controller)),
    stop: async () => (await admission?.catch(() => undefined))?.stop?.(),
  };
}
