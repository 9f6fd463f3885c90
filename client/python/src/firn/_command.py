"""Finds the result of a command that was carried out before.

docs/internals/decisions/command-ids.md has the rules.
"""

from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass, replace
from uuid import UUID, uuid4

from . import errors
from ._append import Appended, Written, warn_if_last_unchecked
from ._decided_twice import pair_up
from ._effects import Operation
from ._events import Event, parse_event
from ._fingerprint import InputForms
from ._ids import derive_id
from ._json import Json, dumps, loads, present
from ._parts import NewEvent, Part, encode
from ._points import Position, format_point, timed_position
from ._session import Session
from ._warnings import FirnWarning, warn

_INPUT_UNCHECKED = (
    "decide treated a command as a retry without comparing its input, because the first attempt"
    " had none, was stored by an earlier release, or was erased"
)


@dataclass
class Command:
    id: UUID
    target: UUID
    input: UUID | None = None
    forms: InputForms | None = None
    first_lacks_names: bool = False  # of its input's classes, so `input` is the unnamed form

    def mark(self) -> Json:
        """Returns what a node compares with earlier commands."""
        return present(
            id=str(derive_id(self.id, 0)), target=str(self.target), input=self.input and str(self.input)
        )


@dataclass(frozen=True)
class Replay:
    """What it takes to judge events that do not say which command they are of."""

    selection: Json  # of the events that the command loads
    decide_before: Callable[[Position], Operation[list[Part]]]  # gives nothing if it is refused
    has_state: bool  # the present state can be loaded


def first_result(session: Session, command: Command, replay: Replay) -> Operation[Appended | None]:
    """Returns None unless the command is stored and visible. Raises IdReusedError for another one's id."""
    page = yield from _look_up(session, command)
    if stored := page.get("command"):
        position = timed_position(stored["position"], stored.get("checkpoint_time"))
        events = yield from _events_from(session, command.id, position)
        if stored["plain"] and not (events and (yield from _returns_exactly(replay, events))):
            raise _reused_by_append(position, page)
        if command.input and not stored["has_input"]:
            warn(FirnWarning(_INPUT_UNCHECKED, "input_unchecked"))
        if command.first_lacks_names and events and not (yield from _returns_alike(replay, events)):
            why = "differ from what this decision returns, and were stored without the class of their input"
            warn(_retry_assumed(events[-1].position, why))
        warn_if_last_unchecked(stored)
        return _result(events) if events else Appended(position, repeated=True)
    firsts = [parse_event(event) for event in page["events"]]
    for first in firsts:
        events = yield from _events_from(session, command.id, first.position)
        if not events:  # they were removed meanwhile
            return None
        if (yield from _could_have_written(session, replay, events)):
            if command.input:
                warn(FirnWarning(_INPUT_UNCHECKED, "input_unchecked"))
            return _result(events)
    if not firsts:
        return None
    raise _probably_reused(firsts[0])


def _look_up(session: Session, command: Command) -> Operation[Json]:
    """The first attempt may have given plain values, or have come from a client of 0.5."""

    def find(form: UUID | None) -> Operation[Json]:
        page: Json = yield from session.get("events", **replace(command, input=form).mark(), raw=True)
        command.input = form
        return page

    forms = command.forms
    try:
        return (yield from find(command.input))
    except errors.IdReusedError as error:
        if forms is None or forms.named == forms.unnamed:
            raise
        refusal = error
    with suppress(errors.IdReusedError):
        return (yield from find(forms.named))
    try:
        yield from find(forms.any_class)
    except errors.IdReusedError:
        command.first_lacks_names = True
    else:
        advice = "if it was renamed or moved, declare its earlier name with @firn.event"
        refusal.args = (f"{refusal}. Only the input's class differs: {advice}",)
        raise refusal
    return (yield from find(forms.unnamed))


def _returns_alike(replay: Replay, events: list[Event]) -> Operation[bool]:
    first = events[0].position
    decided = pair_up((yield from replay.decide_before(first)), (yield from replay.decide_before(first)))
    return all(any(pair.fits(event) for pair in decided) for event in events)


def warn_if_unchecked(session: Session, command: Command, repeated: Appended) -> Operation[None]:
    """For an append that the node has taken for a retry."""
    if repeated.hidden and not (yield from _is_stored(session, command, "target")):
        why = "are scavenged, or hidden and without a mark, so the commands could not be compared"
        warn(_retry_assumed(repeated.position, why))
    if command.input and not (yield from _is_stored(session, command, "input")):
        warn(FirnWarning(_INPUT_UNCHECKED, "input_unchecked"))


def _is_stored(session: Session, command: Command, field: str) -> Operation[bool]:
    """A node refuses a made-up target or input only if it knows the first attempt's."""
    try:
        yield from session.get("events", **command.mark() | {field: str(uuid4())}, raw=True)
    except errors.IdReusedError:
        return True
    return False


def _retry_assumed(position: Position, why: str) -> FirnWarning:
    message = (
        f"decide treated a command as a retry, but the events with its id, up to position {position},"
        f" may belong to another command: they {why}"
    )
    return FirnWarning(message, "retry_assumed")


def _probably_reused(first: Event) -> errors.IdReusedError:
    """A new id could carry out the command twice."""
    message = (
        "the command id was already used for events that this decision does not return, beginning with"
        f" {first.type} in stream {first.stream!r} at position {first.position}; they do not say which"
        " command stored them, so read them, and use a new id only if they are another command's"
    )
    return errors.IdReusedError(message, {"stream": first.stream, "positions": [first.position]})


def _reused_by_append(position: Position, page: Json) -> errors.IdReusedError:
    first: Json = next((event for event in page["events"] if event["position"] == position), {})
    message = (
        f"the command id was already used by a plain append, at position {position};"
        " use a new id for each command"
    )
    return errors.IdReusedError(message, {"stream": first.get("stream"), "positions": [position]})


def _events_from(session: Session, command: UUID, first: Position) -> Operation[list[Event]]:
    """Returns a command's events as far as they are visible. Other appends may have their ids too."""
    events: list[Event] = []
    while True:
        params = {"id": str(derive_id(command, len(events))), "from": format_point(first)}
        page = yield from session.get("events", **params, limit=1, raw=True)
        event = parse_event(page["events"][0]) if page["events"] else None
        if event is None or not (event.time == events[0].time if events else event.position == first):
            # The TypeScript client derives ids stream by stream, and not in order of position.
            return sorted(events, key=lambda event: event.position)
        events.append(event)


def _result(events: list[Event]) -> Appended:
    streams: dict[str, Written] = {}
    for event in events:
        earlier = streams[event.stream].ids if event.stream in streams else ()
        streams[event.stream] = Written(event.revision, (*earlier, event.id))
    return Appended(events[-1].position, events[0].time, True, streams)


def _returns_exactly(replay: Replay, events: list[Event]) -> Operation[bool]:
    """Judges the events of a plain append. Without a state, it is enough that they are in the stream."""
    if not replay.has_state and all(event.stream == replay.selection.get("stream") for event in events):
        return True
    parts = yield from replay.decide_before(events[0].position)
    decided = loads(dumps(encode((part for part in parts if isinstance(part, NewEvent)), None)["events"]))
    return [(e["stream"], e["type"], e.get("data"), e.get("tags", [])) for e in decided] == [
        (event.stream, event.type, event.data, list(event.tags)) for event in events
    ]


def _could_have_written(session: Session, replay: Replay, events: list[Event]) -> Operation[bool]:
    """Calls the decision with the state before the events. It warns if the answer "yes" is a guess."""
    are_in_target = all(event.stream == replay.selection.get("stream") for event in events)
    first = events[0].position
    decided = pair_up((yield from replay.decide_before(first)), (yield from replay.decide_before(first)))
    selected = yield from _selects_one_of(session, replay.selection, events)
    same = all(any(pair.fits(event) for pair in decided) for event in events)
    is_exact = all(any(pair.fits_exactly(event) for pair in decided) for event in events)
    if selected and is_exact and len(decided) == len(events):
        return True
    may_be_same = not decided or all(any(pair.fits_outline(event) for pair in decided) for event in events)
    is_assumed = are_in_target or (may_be_same if selected else same)
    if is_assumed:
        warn(_retry_assumed(events[-1].position, "were stored without a mark, or erased"))
    return is_assumed


def _selects_one_of(session: Session, selection: Json, events: list[Event]) -> Operation[bool]:
    params = selection | {"from": format_point(events[0].position)}
    try:
        page = yield from session.get("events", **params, limit=1)
    except errors.NotFoundError, errors.DeletedError, errors.TombstonedError:
        return False
    return any(event["position"] <= events[-1].position for event in page["events"])
