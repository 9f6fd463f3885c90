"""Keeps requests from nodes that are too old for this client.

An old member could become the leader at any time, and store an append's events in another order.
Only the cluster version rules that out.
"""

import re

from . import errors
from ._json import Json

OLDEST_RELEASE = "0.5"
CLUSTER_VERSION_MIN = 6


class OldNode(errors.UnavailableError):
    """The node or its cluster is too old. Another address may still do."""


def check_version(cluster: Json) -> None:
    """Raises if the answer of /v1/cluster shows too low a version."""
    version = cluster.get("version", CLUSTER_VERSION_MIN)
    if version >= CLUSTER_VERSION_MIN:
        return
    releases = {node["id"]: node["version"] for node in cluster["nodes"] if node["version"]}
    members = ", ".join(f"{name} runs {release}" for name, release in releases.items())
    # A new cluster has version 0 for a while, and one that is being upgraded has its old version.
    may_rise = version == 0 or any(_number(r) > _number(OLDEST_RELEASE) for r in releases.values())
    raise (errors.UnavailableError if may_rise else OldNode)(
        f"the cluster version is {version} until every member is upgraded and up ({members})"
    )


def check_refusal(problem: Json) -> None:
    """Only its text tells an old node's refusal of the parameter from that of the request."""
    if problem.get("kind") == "invalid" and 'parameter "cluster-id"' in str(problem.get("detail")):
        raise OldNode("the node runs a release before 0.5")


def too_old(failures: dict[str, errors.FirnError]) -> errors.UnsupportedError:
    summary = "; ".join(f"{place}: {failure}" for place, failure in failures.items())
    return errors.UnsupportedError(
        f"this client needs Firn {OLDEST_RELEASE} or later; upgrade the nodes: {summary}"
    )


def _number(release: str) -> tuple[int, ...]:
    """A build without a number, as all before 0.5 are, counts as the oldest."""
    found = re.match(r"v?(\d+)\.(\d+)", release)
    return tuple(map(int, found.groups())) if found else ()
