/** Create and update strategies of Nodes. */
import type { KindRules } from "@quorate/schema";
import type { Node } from "@quorate/schema/api/core/v1";

/** A Node keeps the status that it registers with. Dynamic kubelet configuration can't be added any more. */
export const nodeStrategy: KindRules<Node> = {
  keepsStatus: true,
  prepareCreate({ spec, status }) {
    if (spec?.configSource) delete spec.configSource;
    if (status?.config) delete status.config;
  },
  prepareUpdate({ spec }, current) {
    if (spec?.configSource && !current.spec?.configSource) delete spec.configSource;
  },
  prepareSubresource: {
    status({ status }, current) {
      if (status?.config && !current.status?.config) delete status.config;
    },
  },
};
