/** OpenAPI v2 and v3 documents, and discovery. */

export { type AggregatedSpec, specOfPaths } from "./aggregated-spec.ts";
export { loadDescriptions } from "./descriptions.ts";
export { aggregatedDiscovery } from "./discovery/aggregated-discovery.ts";
export { apiGroup, apiGroupList, apiResourceList, apiVersions } from "./discovery/legacy-discovery.ts";
export { OpenApiV2Writer } from "./openapi-v2.ts";
export { V2_JSON } from "./openapi-v2-format.ts";
export { V2_PROTOBUF } from "./openapi-v2-protobuf.ts";
export { openApiV3Document, openApiV3Paths, openApiV3Text } from "./openapi-v3.ts";
export { openApiV3Protobuf } from "./openapi-v3-protobuf.ts";
