"""Declarations, which a program may repeat at each start. They leave alone what `firn apply` has set."""

from collections.abc import Mapping
from datetime import timedelta
from time import monotonic
from typing import Any, Literal, NamedTuple
from uuid import uuid4

from . import errors
from ._classes import Types, type_names
from ._effects import Operation, Sleep
from ._events import Query
from ._json import Json, dumps, format_duration, parse_duration, present
from ._points import Point, format_point
from ._session import Call, Session, segment
from ._warnings import FirnWarning, warn

Source = str | Mapping[str, Any]
"""A definition as YAML or JSON, or as a mapping."""

_SELECTION = ("stream", "category", "query", "types", "type_prefixes", "stream_prefixes")


class _Declared(NamedTuple):
    version: int
    exists: bool = True


def declare_fold(session: Session, name: str, source: Source) -> Operation[int]:
    """Returns the fold's version, which is new only if the source has changed."""
    return (yield from _declare(session, "fold", name, source)).version


def declare_upcaster(session: Session, name: str, source: Source) -> Operation[int]:
    """Returns the upcaster's version, which is new only if the source has changed."""
    return (yield from _declare(session, "upcaster", name, source)).version


def declare_schema(session: Session, name: str, source: Source) -> Operation[int]:
    """Like declare_fold. The source is JSON with type, version, schema and optionally category."""
    return (yield from _declare(session, "schema", name, source)).version


def declare_view(session: Session, name: str, source: Source, *, wait: float = 60) -> Operation[int]:
    """Like declare_fold, and waits up to `wait` seconds until this version answers; 0 does not wait."""
    version, exists = yield from _declare(session, "view", name, source)
    end = monotonic() + wait
    while wait and exists:
        views = (yield from session.get("views"))["views"]
        view: Json = next((view for view in views if view["name"] == name), {})
        if view.get("version", 0) >= version:
            break
        if monotonic() > end:
            progress = view.get("trouble") or view.get("building")
            raise errors.TimedOutError(f"the view {name} is declared, but not built yet: {progress}")
        yield Sleep(0.1)
    return version


def _declare(session: Session, kind: str, name: str, source: Source) -> Operation[_Declared]:
    path = f"definitions/{kind}s/{segment(name)}"
    text = source if isinstance(source, str) else dumps(source)
    refused: tuple[int | str, errors.FirnError] | None = None
    while True:
        try:
            current = yield from session.get(path)
            if current["source"] == text:
                return _Declared(int(current["version"]))
        except errors.NotFoundError, errors.DeletedError:
            pass
        history = yield from _history(session, path)
        *earlier, latest = history.get("definitions") or [{"source": ""}]
        if latest["source"] == text:  # another process was faster
            return _Declared(int(latest["version"]))
        if _is_left_alone(history, kind, name):
            return _Declared(int(latest["version"]), bool(latest["source"]))
        expect = latest["version"] if latest["source"] else "none"
        if refused and refused[0] == expect:  # not because another process was faster
            raise refused[1]
        put = Call("PUT", path, body={"source": text, "expect": expect}, key=str(uuid4()), changes=True)
        try:
            version = int((yield from session.call(put))["version"])
        except (errors.ConflictError, errors.AlreadyExistsError) as error:
            refused = expect, error
            continue
        if old := [d["version"] for d in earlier if d["source"] == text]:
            message = (
                f"the {kind} {name} was reverted to the source of version {old[-1]}, which was superseded;"
                " an old instance may have undone a deployment; use firn apply to prevent this"
            )
            warn(FirnWarning(message, "superseded_definition"))
        return _Declared(version)


def _history(session: Session, path: str) -> Operation[Json]:
    try:
        history: Json = yield from session.get(f"{path}/versions")
    except errors.NotFoundError:  # it was never defined
        return {}
    return history


def _is_left_alone(history: Json, kind: str, name: str) -> bool:
    """Warns if firn apply has set or deleted the name."""
    if managed := bool(history.get("managed")):
        message = f"the {kind} {name} is not declared, because firn apply manages it; change its file instead"
        warn(FirnWarning(message, "managed_definition"))
    return managed


def _comparable(selection: Json) -> Json:
    """A query's types are a set: their order and repetitions do not count."""
    items = selection.get("query", {}).get("items", ())
    return selection | {"query": [item | {"types": set(item.get("types", ()))} for item in items]}


def declare_group(
    session: Session,
    name: str,
    *,
    stream: str | None = None,
    category: str | None = None,
    query: Query | None = None,
    start: Point | None = None,
    ordered: bool | None = None,
    on_park: Literal["stop", "continue"] | None = None,
    max_attempts: int | None = None,
    lease: timedelta | None = None,
    retry_min: timedelta | None = None,
    retry_max: timedelta | None = None,
    erasures: bool | None = None,
    bypass_types: Types | None = None,
) -> Operation[None]:
    """Creates a consumer group, or updates the settings that are given. `start` counts only at creation.

    It never changes what a group follows: if that differs, the error is AlreadyExistsError.
    `bypass_types` are delivered even while their stream waits for a parked event; [] clears them.
    """
    path = f"groups/{segment(name)}"
    follows = present(stream=stream, category=category, query=query and {"items": query.items})
    plain = present(ordered=ordered, on_park=on_park, max_attempts=max_attempts, erasures=erasures)
    durations = present(lease=lease, retry_min=retry_min, retry_max=retry_max)
    settings: Json = plain | {key: format_duration(value) for key, value in durations.items()}
    if bypass_types is not None:
        settings["bypass_types"] = type_names(bypass_types)
    try:
        group = (yield from session.get(path))["group"]
    except errors.NotFoundError:
        if _is_left_alone((yield from _history(session, path)), "group", name):
            return
        body = (
            follows | settings | present(name=name, all=not follows or None, **{"from": format_point(start)})
        )
        session.rely_on(start)
        try:
            yield from session.call(Call("POST", "groups", body=body, key=str(uuid4()), changes=True))
            return
        except errors.AlreadyExistsError:
            group = (yield from session.get(path))["group"]
    actual = {key: group[key] for key in _SELECTION if group.get(key)}
    same = all(group.get(key, False) == value for key, value in plain.items())
    same = same and all(parse_duration(group[key]) == value for key, value in durations.items())
    if bypass_types is not None:
        same = same and set(group.get("bypass_types", ())) == set(settings["bypass_types"])
    follows_same = _comparable(actual) == _comparable(follows)
    if same and follows_same:
        return
    if _is_left_alone((yield from _history(session, path)), "group", name):
        return
    if not follows_same:
        raise errors.AlreadyExistsError(
            f"the group {name} follows {actual or 'all'}, not {follows or 'all'};"
            " change that with firn apply or firn group update, which keep its progress"
        )
    yield from session.call(Call("PATCH", path, body=settings, changes=True))
