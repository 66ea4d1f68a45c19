/** The kinds of the internal.apiserver.k8s.io API group. */
import type { StorageVersion } from "@quorate/schema/api/apiserverinternal/v1alpha1";
import { type ApiGroup, defineKind } from "../api-group.ts";
import { ageCell, type CellPrinter, listWithMore, nameOf } from "../generic/columns.ts";
import { storageVersionName, validateStorageVersionStatus } from "./validation.ts";

const SERVERS_SHOWN_MAX = 3;

const storageVersionCells: CellPrinter<StorageVersion> = (object, nowMs) => {
  const { commonEncodingVersion = "<unset>", storageVersions = [] } = object.status;
  const servers = storageVersions.map((server) => `${server.apiServerID}=${server.encodingVersion}`);
  return [
    nameOf(object),
    commonEncodingVersion,
    listWithMore(servers, SERVERS_SHOWN_MAX, "<unset>"),
    ageCell(object, nowMs),
  ];
};

/** The rules and columns of each kind. */
export const apiserverinternalGroup: ApiGroup = {
  name: "internal.apiserver.k8s.io",
  kinds: {
    StorageVersion: defineKind<StorageVersion>({
      checkName: storageVersionName,
      statusResetsMetadata: true,
      validateStatus: validateStorageVersionStatus,
      columns: "Name/name CommonEncodingVersion StorageVersions Age",
      cells: storageVersionCells,
    }),
  },
};
