"""Declarations, which a program may repeat at each start. They never undo a later deployment."""

from collections.abc import Iterable, Mapping
from datetime import timedelta
from itertools import groupby
from operator import itemgetter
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

Source = str | Mapping[str, Any]
"""A definition as YAML or JSON, or as a mapping."""

Names = str | Iterable[str]

_SELECTION = ("stream", "category", "query", "types", "type_prefixes", "stream_prefixes")


class _Declared(NamedTuple):
    version: int
    awaited: int  # the first version of a view that will do; 0 if it is deleted


def declare_fold(session: Session, name: str, source: Source, *, accept: Names = ()) -> Operation[int]:
    """Returns the fold's latest version. A source that any version has had changes nothing.

    A new one raises InvalidError unless `accept` names each harmful finding and likely mistake of its plan.
    """
    return (yield from _declare(session, "fold", name, source, accept)).version


def declare_upcaster(session: Session, name: str, source: Source, *, accept: Names = ()) -> Operation[int]:
    """Like declare_fold."""
    return (yield from _declare(session, "upcaster", name, source, accept)).version


def declare_schema(session: Session, name: str, source: Source, *, accept: Names = ()) -> Operation[int]:
    """Like declare_fold. The source is JSON with type, version, schema and optionally category."""
    return (yield from _declare(session, "schema", name, source, accept)).version


def declare_view(
    session: Session, name: str, source: Source, *, accept: Names = (), wait: float = 60
) -> Operation[int]:
    """Like declare_fold, and waits up to `wait` seconds until this source or a later one answers."""
    version, awaited = yield from _declare(session, "view", name, source, accept)
    end = monotonic() + wait
    while wait and awaited:
        views = (yield from session.get("views"))["views"]
        view: Json = next((view for view in views if view["name"] == name), {})
        if view.get("version", 0) >= awaited:
            break
        if monotonic() > end:
            progress = view.get("trouble") or view.get("building")
            raise errors.TimedOutError(f"the view {name} is declared, but not built yet: {progress}")
        yield Sleep(0.1)
    return version


def _declare(session: Session, kind: str, name: str, source: Source, accept: Names) -> Operation[_Declared]:
    path = f"definitions/{kind}s/{segment(name)}"
    text = source if isinstance(source, str) else dumps(source)
    if not text:
        raise ValueError(f"the source of the {kind} {name} is empty; pass YAML or JSON")
    names = [accept] if isinstance(accept, str) else list(accept)
    refused: tuple[int | str, errors.FirnError] | None = None
    while True:
        history = yield from _history(session, path)
        versions = history.get("definitions", [])
        latest = versions[-1] if versions else {"source": ""}
        # A version that repeats the text of the one before it is no reason to wait.
        if same := [next(run) for had, run in groupby(versions, itemgetter("source")) if had == text]:
            return _Declared(int(latest["version"]), same[-1]["version"] if latest["source"] else 0)
        if history.get("managed"):
            raise _managed(kind, name)
        expect = latest["version"] if latest["source"] else "none"
        if refused and refused[0] == expect:  # not because another process was faster
            raise refused[1]
        body = present(source=text, expect=expect, accept=names or None)
        put = Call("PUT", path, body=body, key=str(uuid4()), changes=True, long=True)
        try:
            version = int((yield from session.call(put))["version"])
            return _Declared(version, version)
        except (errors.ConflictError, errors.AlreadyExistsError, errors.NotFoundError) as error:
            refused = expect, error
        except errors.InvalidError as error:
            if error.unaccepted or not names:
                raise
            names = []  # a node of 0.6 has no plan, and refuses the field


def _history(session: Session, path: str) -> Operation[Json]:
    try:
        history: Json = yield from session.get(f"{path}/versions")
    except errors.NotFoundError:  # it was never defined
        return {}
    return history


def _managed(kind: str, name: str) -> errors.FirnError:
    return errors.AlreadyExistsError(
        f"firn apply manages the {kind} {name}, and no version of it is like this one;"
        " change its file instead, and remove this declaration"
    )


def _comparable(selection: Json) -> Json:
    """A query's types are a set: their order and repetitions do not count."""
    items = selection.get("query", {}).get("items", ())
    return selection | {"query": [item | {"types": set(item.get("types", ()))} for item in items]}


def _parse_rate(text: str) -> tuple[str, timedelta | str]:
    """A node normalises the period: 5/1s is 5/s. It also refuses one that cannot be read here."""
    events, _, period = text.partition("/")
    try:
        return events, parse_duration(period if period[:1].isdigit() else f"1{period}")
    except KeyError, ValueError:
        return events, period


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
    rate: str | None = None,
    concurrency: int | None = None,
    hidden: Literal["deliver", "skip"] | None = None,
    hold: timedelta | None = None,
) -> Operation[None]:
    """Creates a consumer group, or updates the settings that are given. `start` counts only at creation.

    It never changes what a group follows: if that differs, the error is AlreadyExistsError.
    `bypass_types` are delivered even while their stream waits for a parked event; [] clears them.
    `rate`, such as "5/s", and `concurrency` limit all workers together; "none" and 0 remove the limits.
    """
    path = f"groups/{segment(name)}"
    follows = present(stream=stream, category=category, query=query and {"items": query.items})
    plain = present(ordered=ordered, on_park=on_park, max_attempts=max_attempts, erasures=erasures)
    plain |= present(concurrency=concurrency, hidden=hidden)
    durations = present(lease=lease, retry_min=retry_min, retry_max=retry_max, hold=hold)
    settings: Json = plain | present(rate=rate) | {key: format_duration(d) for key, d in durations.items()}
    if bypass_types is not None:
        settings["bypass_types"] = type_names(bypass_types)

    def followed(group: Json) -> Json:
        return {key: group[key] for key in _SELECTION if group.get(key)}

    def fits(group: Json) -> bool:
        return (
            _comparable(followed(group)) == _comparable(follows)
            and all(group.get(key, False) == value for key, value in plain.items())
            and all(parse_duration(group.get(key, "")) == value for key, value in durations.items())
            and (rate is None or _parse_rate(rate) == _parse_rate(group.get("rate", "none")))
            and (bypass_types is None or set(group.get("bypass_types", ())) == set(settings["bypass_types"]))
        )

    history = yield from _history(session, path)
    if history.get("managed"):
        had = [version["group"] for version in history["definitions"] if "group" in version]
        if had and not any(map(fits, had)):  # a node of 0.6 shows none
            raise _managed("group", name)
        return
    try:
        group = (yield from session.get(path))["group"]
    except errors.NotFoundError:
        body = (
            follows | settings | present(name=name, all=not follows or None, **{"from": format_point(start)})
        )
        session.rely_on(start)
        try:
            yield from session.call(Call("POST", "groups", body=body, key=str(uuid4()), changes=True))
            return
        except errors.AlreadyExistsError:
            group = (yield from session.get(path))["group"]
    if _comparable(followed(group)) != _comparable(follows):
        raise errors.AlreadyExistsError(
            f"the group {name} follows {followed(group) or 'all'}, not {follows or 'all'};"
            " change that with firn apply or firn group update, which keep its progress"
        )
    if not fits(group):
        yield from session.call(Call("PATCH", path, body=settings, changes=True))
