/** Create and update strategy of ServiceAccounts. */
import type { KindRules } from "@quorate/schema";
import type { ServiceAccount } from "@quorate/schema/api/core/v1";

function keepSecretNames(account: ServiceAccount): void {
  if (account.secrets) account.secrets = account.secrets.map(({ name }) => (name ? { name } : {}));
}

/** Of a reference to a Secret only the name is stored. */
export const serviceAccountStrategy: KindRules<ServiceAccount> = {
  prepareCreate: keepSecretNames,
  prepareUpdate: keepSecretNames,
};
