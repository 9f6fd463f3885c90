"""Tests of deciders without a server, and a throw-away server for all other tests."""

from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager
from copy import deepcopy
from dataclasses import dataclass
from datetime import UTC, datetime
from pathlib import Path
from uuid import uuid4

from ._events import parse_event
from ._fold import Fold
from ._json import dumps, loads
from ._load import Decider
from ._parts import NewEvent, Part, encode
from ._test_process import binary, firn_up
from ._test_server import AsyncFirnServer, FirnServer, Idle, start_async_firn, start_firn
from ._typed import EventClasses

__all__ = [
    "AsyncFirnServer",
    "FirnServer",
    "Given",
    "Idle",
    "Outcome",
    "binary",
    "given",
    "start_async_firn",
    "start_firn",
    "temporary_firn",
]


@dataclass(frozen=True)
class Outcome:
    """What a decision returned, or raised."""

    parts: list[Part]
    error: Exception | None = None

    def then(self, *parts: Part) -> None:
        """Asserts that the decision returned exactly these parts."""
        if self.error is not None:
            raise AssertionError(f"expected {list(parts)}, but it raised {self.error!r}") from self.error
        if self.parts != list(parts):
            raise AssertionError(f"expected {list(parts)}, but got {self.parts}")

    def then_raises(self, kind: type[Exception], message: str = "") -> None:
        """Asserts that the decision raised such an exception, with `message` in its text."""
        if not isinstance(self.error, kind) or message not in str(self.error):
            raise AssertionError(
                f"expected {kind.__name__}({message!r}), but got {self.error or self.parts!r}"
            )


@dataclass(frozen=True)
class Given[S]:
    state: S

    def when(self, decision: Callable[[S], Iterable[Part]]) -> Outcome:
        try:
            return Outcome(list(decision(deepcopy(self.state))))
        except Exception as error:
            return Outcome([], error)


def given[S](
    decider: Decider[S] | Fold[S],
    *events: NewEvent,
    definitions: str | Path | None = None,
    stream: str | None = None,
) -> Given[S]:
    """Folds all of the events. Their data passes through JSON, as it would through the store.

    For a declared fold, each call starts a temporary store of its own with the directory `definitions`.
    It takes the state of `stream`, which by default is that of the events.
    """
    if isinstance(decider, Fold):
        return Given(_fold_in_store(decider, events, definitions, stream))
    if definitions is not None or stream is not None:
        raise ValueError("definitions and stream are for a declared Fold; leave them out for a Decider")
    state, revisions = deepcopy(decider.initial), dict[str, int]()
    classes = EventClasses(decider.events)
    for position, event in enumerate(encode(events, uuid4())["events"], 1):
        revision = revisions[event["stream"]] = revisions.get(event["stream"], -1) + 1
        stored = event | {"position": position, "revision": revision, "time": datetime.now(UTC)}
        state = decider.evolve(state, classes.decode(parse_event(loads(dumps(stored)))))
    return Given(state)


def _fold_in_store[S](
    fold: Fold[S], events: tuple[NewEvent, ...], definitions: str | Path | None, stream: str | None
) -> S:
    if definitions is None:
        raise ValueError(f"definitions is missing; pass the directory that declares the fold {fold.name!r}")
    past = {event.stream for event in events}
    if stream and past and stream not in past:
        raise ValueError(f"no given event is in the stream {stream!r}; name one of {sorted(past)}")
    streams = {stream} if stream else past
    if len(streams) != 1:
        raise ValueError("a declared fold needs one stream; name it, as in stream='cart-1'")
    loaded: list[S] = []

    def keep(state: S) -> list[Part]:
        loaded.append(state)
        return []

    with start_firn(definitions) as server:
        if events:
            server.db.append(*events)
        server.db.decide(streams.pop(), fold, keep)
    return loaded[0]


@contextmanager
def temporary_firn(definitions: str | Path | None = None) -> Iterator[str]:
    """Like start_firn, but gives only the URL."""
    with firn_up(definitions) as started:
        yield started.urls[0]
