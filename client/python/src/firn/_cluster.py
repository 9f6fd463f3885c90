"""Keeps a client with its cluster, although another one may take over an address.

A connection can be opened again at any time, to another process on the same port. So a request
names its cluster in a parameter, which the node checks before it does anything.
"""

import logging
import os
import re
from collections import Counter
from collections.abc import Callable, Sequence
from contextlib import suppress
from dataclasses import dataclass
from uuid import UUID

from . import errors
from ._effects import Operation
from ._http import Store

log = logging.getLogger("firn")

_HIDDEN = "other"  # the header of another cluster's node that does not know the caller
_ZERO = str(UUID(int=0))


@dataclass(frozen=True)
class Shown:
    """What an address says about itself. The status is 0 if it does not answer."""

    status: int = 0
    id: str | None = None
    history: str | None = None

    @property
    def is_accepted(self) -> bool:
        """Asking again would not tell more."""
        return 0 < self.status < 500 and self.status != 401


# Asks an address, with or without the token, and may name a store to it.
Probe = Callable[[str, bool, Store], Operation[Shown]]


def known_id(text: object) -> str | None:
    """A node that does not know its cluster yet shows zeros."""
    return text if isinstance(text, str) and text not in ("", _ZERO) else None


def expected_id(given: str | UUID | None) -> str | None:
    """Returns the id that the program or else FIRN_CLUSTER_ID gives."""
    name = "cluster_id"
    if given is None:
        name, given = "FIRN_CLUSTER_ID", os.environ.get("FIRN_CLUSTER_ID") or None
    if given is None:
        return None
    text = str(given).lower()
    if not re.fullmatch(r"[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}", text) or text == _ZERO:
        raise ValueError(f"{name}: {given!r} is not a cluster id; pass the UUID that firn status shows")
    return text


class Cluster:
    """Threads share this without a lock. Each change is one assignment."""

    def __init__(self, given: Sequence[str], expected: str | None) -> None:
        self.id = expected
        self._given = list(dict.fromkeys(given))
        self._others: dict[str, str] = {}  # the addresses that last showed another cluster

    def admit(self, url: str, shown: str) -> None:
        """Raises if an address shows another cluster. A client without one takes this."""
        if self.id is None and shown != _HIDDEN:
            self.id = shown
        if shown == self.id:
            self._others.pop(url, None)
            return
        other = "another cluster" if shown == _HIDDEN else f"another cluster ({shown})"
        message = (
            f"it belongs to {other}, not to cluster {self.id}; correct the address,"
            " or to use that cluster, restart the program with its id or with none"
        )
        if self._others.get(url) != shown and url in self._given:
            log.warning("%s is not used: %s", url, message)
        self._others[url] = shown
        raise errors.UnavailableError(message)

    def choose(self, answers: dict[str, Shown]) -> None:
        """Without a cluster, takes the one that most addresses show, or among equals the earliest.

        Otherwise one stray node at the first address would get all requests of a new client.
        """
        shown = {url: answer.id for url, answer in answers.items() if answer.id is not None}
        if self.id is None and shown:
            self.id = Counter(shown.values()).most_common(1)[0][0]
        for url, cluster in shown.items():
            with suppress(errors.UnavailableError):
                self.admit(url, cluster)
