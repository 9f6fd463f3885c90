// Keeps requests from nodes that are too old for this client.
//
// An old member could become the leader at any time, and store an append's events in another order.
// Only the cluster version rules that out.

import { type FirnError, UnavailableError, UnsupportedError } from "./errors.js";
import type { FirnWarning } from "./warnings.js";

const oldestRelease = "0.5";
const clusterVersionMin = 6;

/** The versions in an answer of `/v1/cluster`. */
interface Versions {
  version?: number;
  nodes: { id: string; version: string }[];
}

/** The node or its cluster is too old. Another address may still do. */
export class OldNode extends UnavailableError {
  override name = "UnavailableError";
}

export function versionError({ version, nodes }: Versions): FirnError | undefined {
  if (version === undefined || version >= clusterVersionMin) return undefined;
  const known = nodes.filter((node) => node.version);
  const members = known.map((node) => `${node.id} runs ${node.version}`).join(", ");
  // A new cluster has version 0 for a while, and one that is being upgraded has its old version.
  const mayRise = version === 0 || known.some((node) => rank(node.version) > rank(oldestRelease));
  return new (mayRise ? UnavailableError : OldNode)(
    `the cluster version is ${version} until every member is upgraded and up (${members})`,
  );
}

/** Only its text tells an old node's refusal of the parameter from that of the request. */
export function checkRefusal({ kind, message }: FirnError): void {
  if (kind === "invalid" && message.includes('parameter "cluster-id"')) {
    throw new OldNode("the node runs a release before 0.5");
  }
}

export function tooOld(failures: Iterable<string>): UnsupportedError {
  return new UnsupportedError(
    `this client needs Firn ${oldestRelease} or later; upgrade the nodes: ${[...failures].join("; ")}`,
  );
}

export function versionUnchecked(address: string): FirnWarning {
  const message = `cannot read the cluster version at ${address}/v1/cluster, and before version ${clusterVersionMin} an append can lose the order of its events; let your proxy pass that route on`;
  return { kind: "version_unchecked", message };
}

/** A build without a number, as all before 0.5 are, counts as the oldest. */
function rank(release: string): number {
  const [, major = 0, minor = 0] = /^v?(\d+)\.(\d+)/.exec(release) ?? [];
  return 1000 * Number(major) + Number(minor);
}
