"""Keeps requests from nodes that are too old for this client.

An old member could become the leader at any time. Only the cluster version rules that out.
"""

from ._json import Json
from .errors import UnavailableError

OLDEST_RELEASE = "0.6"
CLUSTER_VERSION_MIN = 7


class OldNode(UnavailableError):
    """The node shows too low a cluster version. It may only lag, so another address may still do."""


def check_version(cluster: Json) -> None:
    """Raises if the answer of /v1/cluster shows too low a version. A new cluster has 0 for a moment."""
    version = cluster.get("version", CLUSTER_VERSION_MIN)
    if version < CLUSTER_VERSION_MIN:
        raise (OldNode if version else UnavailableError)(
            f"the cluster version is {version}, but this client needs {CLUSTER_VERSION_MIN} or higher;"
            f" upgrade every node to Firn {OLDEST_RELEASE} or later, and start those that are down"
        )
