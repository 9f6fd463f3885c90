// Keeps requests from nodes that are too old for this client.
//
// An old member could become the leader at any time. Only the cluster version rules that out.

import { UnavailableError } from "./errors.js";
import type { FirnWarning } from "./warnings.js";

const oldestRelease = "0.6";
const clusterVersionMin = 7;

/** The node shows too low a cluster version. It may only lag, so another address may still do. */
export class OldNode extends UnavailableError {
  override name = "UnavailableError";
}

/** Returns an error if a cluster version is too low. A new cluster has 0 for a moment. */
export function versionError(version = clusterVersionMin): UnavailableError | undefined {
  if (version >= clusterVersionMin) return undefined;
  return new (version > 0 ? OldNode : UnavailableError)(
    `the cluster version is ${version}, but this client needs ${clusterVersionMin} or higher; upgrade every node to Firn ${oldestRelease} or later, and start those that are down`,
  );
}

export function versionUnchecked(address: string): FirnWarning {
  const message = `cannot read the cluster version at ${address}/v1/cluster, so the client cannot refuse nodes before Firn ${oldestRelease}; let your proxy pass that route on`;
  return { kind: "version_unchecked", message };
}
