"""What the context adds to appended events: their correlation, causation and trace."""

from collections.abc import Iterator, Mapping
from contextlib import AbstractContextManager, contextmanager
from contextvars import ContextVar
from dataclasses import dataclass, replace

from ._events import Event
from ._tracing import current_trace


@dataclass(frozen=True)
class Origin:
    correlation_id: str | None = None
    causation_id: str | None = None
    trace: Mapping[str, str] | None = None  # fields for the metadata


NO_ORIGIN = Origin()

_ids = ContextVar("firn.origin", default=NO_ORIGIN)


def caused_by(event: Event) -> AbstractContextManager[None]:
    """Events that are appended within get this one as their cause, and its correlation id or its id."""
    return _using(Origin(event.correlation_id or str(event.id), str(event.id)))


@contextmanager
def correlated(correlation_id: str) -> Iterator[None]:
    """Events that are appended within get this correlation id. Their cause stays as it is."""
    if not correlation_id:
        raise ValueError("the correlation id is empty; pass a non-empty string")
    with _using(replace(_ids.get(), correlation_id=correlation_id)):
        yield


def current_origin() -> Origin:
    return replace(_ids.get(), trace=current_trace())


@contextmanager
def _using(origin: Origin) -> Iterator[None]:
    token = _ids.set(origin)
    try:
        yield
    finally:
        _ids.reset(token)
