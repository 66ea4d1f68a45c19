/** The gates that are on by default, disabled. Pod groups are served, with none of their own gates. */
import { cases } from "../../src/cases.ts";
import { gatedFields } from "./gated-fields.ts";
import { podGroups, servedApi } from "./served-api.ts";

const GA = ["ClusterTrustBundle", "ClusterTrustBundleProjection", "DRADeviceTaintRules", "DRADeviceTaints", "MutatingAdmissionPolicy", "PodCertificateRequest", "SELinuxMount", "ServiceCIDRStatusFieldWiping", "StorageVersionMigrator"];
const flags = [`--feature-gates=AllBeta=false,GenericWorkload=true,${GA.map((gate) => `${gate}=false`)}`, "--runtime-config=scheduling.k8s.io/v1beta1=true"];

export default cases({ flags }, (c) => {
  servedApi(c);
  gatedFields(c);
  podGroups(c);
});
