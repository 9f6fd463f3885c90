"""Load, fold, decide and append, again after a conflict."""

import random
from collections.abc import Callable, Iterable
from dataclasses import replace
from time import monotonic
from uuid import UUID

from . import errors
from ._append import Appended, append_marked
from ._classes import Types
from ._command import Command, Replay, first_result, warn_if_unchecked
from ._conflicts import conflicting_events, load_narrowed
from ._effects import JoinQueue, Operation, Sleep
from ._events import Query, head, selection
from ._fingerprint import input_forms, target_fingerprint
from ._fold import Fold
from ._ids import command_uuid
from ._load import Decider, Loaded, Overtaken, load_query, load_state, load_stream
from ._parts import Check, NewEvent, Part, Unless, decided, encode
from ._points import Position, format_point
from ._queues import Place
from ._session import Session
from ._warnings import FirnWarning, warn


def decide[S](
    session: Session,
    target: str | Query,
    decider: Decider[S] | Fold[S],
    decision: Callable[[S], Iterable[Part]],
    *,
    command_id: str | UUID | None = None,
    command_input: object = None,
    category: str | None = None,
    prefix: str | None = None,
    last: bool = False,
    conflicts_with: Types | None = None,
    tries: int = 20,
) -> Operation[Appended]:
    """Folds a stream or a query, and appends what `decision` returns unless the state has changed.

    After a conflict it starts again, so `decision` must have no side effects. Its exceptions pass
    through. If the command was carried out before, its result is returned without deciding. If its id
    was used for another target, or with another `command_input`, that is an IdReusedError. The
    input's class counts too. `category` or `prefix` narrows a query to some streams.

    With `last`, only the last event is folded. With a `Fold`, the node computes the state of a stream.

    This client's decisions for one stream take turns, and each waits for at most the client's timeout.
    With `conflicts_with`, new events in the stream are a conflict only if they have one of these types.
    """
    if isinstance(target, str) and (category or prefix):
        raise ValueError(f"category and prefix narrow a query, but {target!r} is a stream; omit them")
    if command_id is None and command_input is not None:
        raise ValueError("command_input was passed without a command_id; pass both")
    conflicts = None if conflicts_with is None else conflicting_events(conflicts_with, target, decider, last)
    uuid = command_uuid(command_id)
    command = None
    if command_id is not None:
        command = Command(uuid, target_fingerprint(uuid, target, category, prefix))
        if command_input is not None:
            command.forms = input_forms(uuid, command_input)
            command.input = command.forms.fingerprint

    def load(at: str | None = None) -> Operation[Loaded[S]]:
        if isinstance(decider, Fold):
            if last or isinstance(target, Query):
                raise ValueError("a Fold cannot be combined with a query or last; use a Decider")
            return load_state(session, target, decider, at)
        if isinstance(target, Query):
            return load_query(session, target, decider, category, prefix, last, at)
        return load_stream(session, target, decider, last, at)

    def decide_before(position: Position) -> Operation[list[Part]]:
        try:
            loaded = yield from load(format_point(Position(position - 1)))
        except Overtaken, errors.ProgramError, errors.TombstonedError:
            return []
        try:
            on_partial = decider.on_partial if loaded.partial else None
            state = on_partial(loaded.state) if on_partial else loaded.state
            return decided(decision(state))
        except Exception:  # a refusal has written nothing
            return []

    def earlier(has_state: bool = True) -> Operation[Appended | None]:
        if command is None:
            return None
        stream, query = (target, None) if isinstance(target, str) else (None, target)
        replay = Replay(selection(stream, category, prefix, query), decide_before, has_state)
        return (yield from first_result(session, command, replay))

    conflict: errors.FirnError | None = None
    previous, attempt, last_unknown = None, 0, False
    place: Place | None = (yield JoinQueue(target)) if isinstance(target, str) else None
    while True:
        if place:
            yield from place.wait_for_turn(session.timeout)
        attempt, began = attempt + 1, monotonic()
        try:
            loading = load_narrowed(session, str(target), conflicts, load()) if conflicts else load()
            loaded = yield from loading
        except (Overtaken, errors.ProgramError) as error:
            if first := (yield from earlier(isinstance(error, Overtaken))):  # a stored command needs no state
                return first
            if not isinstance(error, Overtaken):
                raise
            if attempt >= tries:
                message = (
                    f"{target!r} changed while it was loaded, in attempt {attempt}; decide again: {error}"
                )
                raise errors.ConflictError(message) from error
            yield _pause(attempt, began)
            continue
        loaded.partial = loaded.partial or last_unknown
        # After the load: if the command is not found now, the state cannot contain its events.
        if first := (yield from earlier()):
            return replace(first, partial=loaded.partial)
        unchanged = isinstance(conflict, errors.ConflictError) and loaded.position == previous
        if conflict and (attempt > tries or (unchanged and _is_foreign(conflict, loaded))):
            raise conflict
        if loaded.partial and decider.on_partial:
            loaded.state = decider.on_partial(loaded.state)
        elif loaded.partial and last:
            raise _last_event_hidden(str(target))
        elif loaded.partial:
            warn(_partial_state(str(target)))
        parts = decided(decision(loaded.state))
        if not parts:
            return Appended((yield from head(session)), partial=loaded.partial)
        if command_id is not None and any(isinstance(part, NewEvent) and part.id for part in parts):
            raise ValueError("the decision set an event id, but ids derive from command_id; omit the id")
        mark = command.mark() if command else {}
        if last and isinstance(loaded.guard, Unless) and not loaded.partial:
            mark["last"] = encode([loaded.guard], None)["conditions"][0] | {"after": loaded.position or 0}
        try:
            guarded = [*loaded.conditions, *_guarded(parts, loaded.guard)]
            done = yield from append_marked(session, guarded, uuid, mark)
            if command and done.repeated:
                yield from warn_if_unchecked(session, command, done)
            return replace(done, partial=loaded.partial)
        except errors.ProgramError:
            if "last" not in mark or not decider.on_partial:
                raise
            last_unknown = True
        except (errors.ConflictError, errors.OtherHistoryError) as error:
            conflict, previous = error, loaded.position
        except errors.IdReusedError, errors.PartialRepeatError:
            if first := (yield from earlier()):  # a copy was faster
                return replace(first, partial=loaded.partial)
            raise
        yield _pause(attempt, began)


def _partial_state(stream: str) -> FirnWarning:
    """Names only the category, because Python remembers each text that it has shown."""
    message = (
        f"decide loaded a stream of {stream.partition('-')[0]!r} without its truncated or expired events;"
        " set on_partial on the decider or the Fold to accept or reject such a state"
    )
    return FirnWarning(message, "partial_state")


def _last_event_hidden(stream: str) -> errors.ProgramError:
    """A warning would not do: a sequence that starts again gives out its numbers twice."""
    message = (
        f"the last event of {stream!r} is truncated or has expired, so its state is unknown;"
        " set on_partial on the decider to choose a state"
    )
    return errors.ProgramError(message, {"stream": stream})


def _pause(attempt: int, began: float) -> Sleep:
    """Without a random pause, all who have lost would meet again."""
    return Sleep(random.uniform(0, min((monotonic() - began) * 2 ** min(attempt - 1, 10), 1)))


def _is_foreign[S](conflict: errors.FirnError, loaded: Loaded[S]) -> bool:
    """Reports whether a condition of the decision's own has failed, which no retry would cure."""
    assert isinstance(conflict, errors.ConflictError)
    guards = (loaded.guard, *loaded.conditions)
    if conflict.condition is None:
        return not any(isinstance(guard, Check) and guard.stream == conflict.stream for guard in guards)
    return conflict.condition.index != 0 or not any(isinstance(guard, Unless) for guard in guards)


def _guarded(parts: list[Part], guard: Check | Unless) -> list[Part]:
    if isinstance(guard, Check):
        for i, part in enumerate(parts):
            if isinstance(part, NewEvent) and part.stream == guard.stream:
                if part.expect is not None:
                    raise ValueError(f"decide sets the expected revision of {part.stream!r}; omit expect")
                return [*parts[:i], replace(part, expect=guard.expect), *parts[i + 1 :]]
    return [guard, *parts]
