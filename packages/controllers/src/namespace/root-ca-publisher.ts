/** root-ca-certificate-publisher-controller: publishes the API server's CA bundle to every namespace. */
import { stringMapIn } from "@quorate/object";
import type { ControllerContext } from "../controller.ts";
import { RootCaOwnership } from "../root-ca-ownership.ts";
import { NamespaceObjects } from "./namespace-objects.ts";

const CONTROLLER = "root-ca-certificate-publisher-controller";
const NAME = "kube-root-ca.crt";
const KEY = "ca.crt";
const DESCRIPTION = "kubernetes.io/description";
const DESCRIPTION_TEXT =
  "Contains a CA bundle that can be used to verify the kube-apiserver when using internal endpoints such as the " +
  "internal service IP or kubernetes.default.svc. No other usage is guaranteed across distributions of Kubernetes " +
  "clusters.";

/** The controller; `caBundle` is PEM. It reverts changes to the data, as far as RootCaOwnership allows. */
export function rootCertificate(
  context: ControllerContext,
  caBundle: string,
  isRootCaGuessed = false,
): NamespaceObjects {
  const ownership = new RootCaOwnership(context, CONTROLLER, { rootCertificate: caBundle, isRootCaGuessed });
  return new NamespaceObjects(context, {
    controllerName: CONTROLLER,
    rootCa: { ownership, bundleOf: (configMap) => stringMapIn(configMap, "data")[KEY] },
    resource: "configmaps",
    objectName: NAME,
    make: (namespace) => ({
      kind: "ConfigMap",
      apiVersion: "v1",
      metadata: { name: NAME, namespace, annotations: { [DESCRIPTION]: DESCRIPTION_TEXT } },
      data: { [KEY]: caBundle },
    }),
    reconcile: (configMap) => {
      const data = stringMapIn(configMap, "data");
      const annotations = configMap.metadata.annotations ?? {};
      const isRight = Object.keys(data).length === 1 && data[KEY] === caBundle;
      if (isRight && annotations[DESCRIPTION]) return false;
      configMap["data"] = { [KEY]: caBundle };
      configMap.metadata.annotations = { ...annotations, [DESCRIPTION]: DESCRIPTION_TEXT };
      return true;
    },
  });
}
