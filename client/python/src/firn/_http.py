"""Requests and responses, and the errors of a connection."""

import re
from dataclasses import dataclass
from functools import lru_cache
from typing import NamedTuple, Self
from urllib.parse import quote_plus

from ._answers import parse_answer
from ._json import Json

CLUSTER_HEADER = "Firn-Cluster-Id"
USER_AGENT = "firn-python"

_needs_no_escape = re.compile(r"[\w.~-]*", re.ASCII).fullmatch


class TransportError(Exception):
    """A request has got no complete response. It may have been applied."""

    @classmethod
    def of(cls, cause: Exception) -> Self:
        return cls("timed out" if isinstance(cause, TimeoutError) else str(cause) or type(cause).__name__)


class NotSent(TransportError):
    """No part of the request has left."""


class Store(NamedTuple):
    """The only cluster and history that may answer a request."""

    cluster: str | None = None
    history: str | None = None


@dataclass(slots=True)
class Request:
    address: str  # a node's URL
    method: str
    path: str  # after /v1/
    query: str  # encoded, without the two parameters below
    node_seconds: float | None  # the node's time limit
    cluster: str | None  # the only one that may answer
    token: str | None
    key: str | None  # the Idempotency-Key
    body: bytes | None
    connect_seconds: float
    silence_seconds: float | None  # how long each write and read may take
    stream: bool = False  # the body of a successful response is read piece by piece
    history: str | None = None  # the only one that may answer
    content_type: str = "application/json"
    checkpoints: str | None = None  # of the results that the request relies on

    def target(self) -> str:
        query = self.query + _common_query(self.node_seconds, self.cluster)
        return f"/v1/{self.path}?{query.lstrip('&')}" if query else f"/v1/{self.path}"

    def headers(self) -> list[tuple[str, str]]:
        headers = (
            ("User-Agent", USER_AGENT),
            ("Content-Type", None if self.body is None else self.content_type),
            ("Authorization", None if self.token is None else f"Bearer {self.token}"),
            ("Idempotency-Key", self.key),
            ("Firn-History-Id", self.history),
            ("Firn-Checkpoint", self.checkpoints),
            ("Firn-Progress", "45s" if self.method == "PUT" else None),  # or a proxy ends a long plan
        )
        return [(name, value) for name, value in headers if value is not None]


@dataclass(slots=True)
class Response:
    status: int
    cluster: str | None  # the value of CLUSTER_HEADER
    content: bytes = b""
    parsed: Json | None = None  # in place of the content, for a line of a shared response

    @property
    def is_success(self) -> bool:
        return 200 <= self.status < 300

    def object(self) -> Json | None:
        """Returns the body, if it is a JSON object."""
        if self.parsed is not None:
            return self.parsed
        try:
            answer = parse_answer(self.content)
        except ValueError:
            return None
        return answer if isinstance(answer, dict) else None


@lru_cache(maxsize=64)
def _common_query(node_seconds: float | None, cluster: str | None) -> str:
    timeout = "" if node_seconds is None else f"&timeout={node_seconds:.3f}s"
    return timeout if cluster is None else f"{timeout}&cluster-id={_escaped(cluster)}"


def encode_query(params: Json) -> str:
    """Leaves out None, and repeats the name for each item of a list."""
    pairs = []
    for name, value in params.items():
        if isinstance(value, list):
            pairs += [f"{name}={_escaped(item)}" for item in value]
        elif value is not None:
            pairs.append(f"{name}={_escaped(value)}")
    return "&".join(pairs)


def _escaped(value: object) -> str:
    text = str(value).lower() if isinstance(value, bool) else str(value)
    return text if _needs_no_escape(text) else quote_plus(text)
