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

# A worker puts its event here, since most handlers append nothing and need no ids.
_ids: ContextVar[Origin | Event] = ContextVar("firn.origin", default=NO_ORIGIN)


def caused_by(event: Event) -> AbstractContextManager[None]:
    """Events that are appended within get this one as their cause, and its correlation id or its id."""
    return _using(_following(event))


def set_cause(event: Event) -> None:
    """Like caused_by, for the rest of the current context."""
    _ids.set(event)


@contextmanager
def correlated(correlation_id: str) -> Iterator[None]:
    """Events that are appended within get this correlation id. Their cause stays as it is."""
    if not correlation_id:
        raise ValueError("the correlation id is empty; pass a non-empty string")
    with _using(replace(_current_ids(), correlation_id=correlation_id)):
        yield


def current_origin() -> Origin:
    trace = current_trace()
    return _current_ids() if trace is None else replace(_current_ids(), trace=trace)


def _current_ids() -> Origin:
    ids = _ids.get()
    return ids if isinstance(ids, Origin) else _following(ids)


def _following(event: Event) -> Origin:
    return Origin(event.correlation_id or str(event.id), str(event.id))


@contextmanager
def _using(origin: Origin) -> Iterator[None]:
    token = _ids.set(origin)
    try:
        yield
    finally:
        _ids.reset(token)
