"""What a projection is: its tables, the events that it selects, and its handlers."""

import re
from annotationlib import Format
from collections.abc import Callable, Collection, Mapping, Sequence
from inspect import isasyncgenfunction, isgeneratorfunction, signature
from typing import Any, Literal, LiteralString, TypeForm, overload

from .._classes import declaration_of, is_declared
from .._decode import alternatives
from .._events import Event, Query, fault_of, names, selection
from .._follow import Erased, StreamChange
from .._json import Json
from .._typed import UNTYPED, EventClasses, check_untyped

"""The driver's transaction."""

Tables = Mapping[str, LiteralString]
"""For each table of the projection, the name to put into statements."""

Item = Event | Erased | StreamChange
type Handler[T = Any, E = Any, R = Any] = Callable[[T, E, Tables], R]

_NAME = re.compile(r"[a-z_][a-z0-9_]{0,47}")
_NAME_IN_PLACE = re.compile(r"[A-Za-z_][A-Za-z0-9_]{0,62}")
_ANY_SCHEMA = 0


class Projection[T = Any]:
    """Turns events into tables. `Firn.project` runs it.

    Raise `version` whenever the tables, the filter or a handler changes. `setup` creates the tables,
    in the order of `tables`. A new version is built beside the old one, in numbered tables. With
    `in_place`, the tables keep their names, and are emptied and filled again instead.

    It stops at an erasure or a delete of events that it has applied, unless it has the handler, or `ignore`
    lists these. It stops at events that were truncated or scavenged first, unless `accept_missed`.

    Whatever fails is tried `attempts` times. Another process takes over after `takeover` seconds
    without a sign of life. Replaced tables are dropped after `drop_after` seconds.
    """

    def __init__(
        self,
        name: str,
        *,
        tables: str | Sequence[str],
        setup: Callable[[T, Tables], object] | None = None,
        version: int = 1,
        category: str | None = None,
        prefix: str | None = None,
        query: Query | None = None,
        in_place: bool = False,
        ignore: Collection[Literal["erasures", "deletes"]] = (),
        accept_missed: bool = False,
        attempts: int = 8,
        takeover: float = 3,
        drop_after: float = 60,
    ) -> None:
        self.name, self.tables, self.setup, self.version = name, tuple(names(tables)), setup, version
        self.in_place, self.attempts, self.takeover, self.drop_after = (
            in_place,
            attempts,
            takeover,
            drop_after,
        )
        self.ignore, self._query = frozenset(ignore), query
        if not self.ignore <= {"erasures", "deletes"}:
            raise ValueError(f"ignore is {ignore!r}; pass a list with 'erasures', 'deletes' or both")
        self._selection = selection(None, category, prefix, query) | {"accept-missed": accept_missed or None}
        self._by_type: dict[str, dict[int, tuple[Handler[T, Any, object], EventClasses]]] = {}
        self._others: dict[type, Handler[T, Any, object]] = {}  # by the class of the item
        self._check()

    def _check(self) -> None:
        lower_case = "use at most 48 lower-case letters, digits and _, and do not begin with a digit"
        if not _NAME.fullmatch(self.name):
            raise ValueError(f"{self.name!r} is not a valid name for a projection; {lower_case}")
        if not self.tables or len(set(self.tables)) < len(self.tables):
            raise ValueError(f"tables is {list(self.tables)}; list each table of the projection once")
        for table in self.tables:
            if not (_NAME_IN_PLACE if self.in_place else _NAME).fullmatch(table):
                rule = (
                    "use at most 63 letters, digits and _, without a schema" if self.in_place else lower_case
                )
                raise ValueError(f"{table!r} is not a valid name for a table; {rule}")
        if self.setup is not None:
            _check_parameters(self.setup, "tx", "tables")
        elif not self.in_place:
            raise ValueError("setup is missing; pass a function that creates the tables")
        for option, count in ("version", self.version), ("attempts", self.attempts):
            if type(count) is not int or not 1 <= count < 2**32:
                raise ValueError(f"{option} is {count!r}; pass an integer of at least 1")
        for option, seconds in ("takeover", self.takeover), ("drop_after", self.drop_after):
            if not isinstance(seconds, int | float) or not 0 < seconds <= 7 * 86_400:
                raise ValueError(f"{option} is {seconds!r}; pass a positive number of seconds, up to a week")

    @overload
    def on[R = Any](self, events: str) -> Callable[[Handler[T, Event, R]], Handler[T, Event, R]]: ...
    @overload
    def on[E = Any, R = Any](
        self, events: TypeForm[E]
    ) -> Callable[[Handler[T, Event[E], R]], Handler[T, Event[E], R]]: ...
    def on(self, events: Any) -> Any:
        """Declares the handler of a class of events, of a union, or of a type with plain JSON.

        A handler may run again after a rollback, so it must change nothing but the tables.
        """
        if isinstance(events, str):
            classes, keys = EventClasses(UNTYPED), [(events, _ANY_SCHEMA)]
        else:
            classes = EventClasses(events, "the union in on(…)")
            declared = map(declaration_of, filter(is_declared, alternatives(events)))
            keys = [(one.type, one.schema) for one in declared]
        if not keys or not events:
            raise TypeError(f"{events!r} names no type of event; pass a class, a union or a type's name")

        def declare[R = Any](handler: Handler[T, Any, R]) -> Handler[T, Any, R]:
            _check_parameters(handler, "tx", "event", "tables")
            if isinstance(events, str):
                check_untyped(handler, Event)
            for name, schema in keys:
                if self._query and not any(name in item.get("types", [name]) for item in self._query.items):
                    raise ValueError(
                        f"projection {self.name} has a handler for {name}, but its query leaves that type"
                        " out; add it there, or remove the handler"
                    )
                versions = self._by_type.setdefault(name, {})
                if schema in versions or (versions and _ANY_SCHEMA in (schema, *versions)):
                    raise ValueError(f"{name} has two handlers in projection {self.name}; merge them")
                versions[schema] = handler, classes
            return handler

        return declare

    def otherwise[R = Any](self, handler: Handler[T, Event, R]) -> Handler[T, Event, R]:
        """Declares the handler of all other types. Without it, they are not read."""
        check_untyped(handler, Event)
        return self._declare(Event, "otherwise", handler)

    def on_erasure[R = Any](self, handler: Handler[T, Erased, R]) -> Handler[T, Erased, R]:
        """Declares the handler that removes erased values."""
        return self._declare(Erased, "on_erasure", handler)

    def on_change[R = Any](self, handler: Handler[T, StreamChange, R]) -> Handler[T, StreamChange, R]:
        """Declares the handler of deletions, truncations and other changes of a whole stream."""
        return self._declare(StreamChange, "on_change", handler)

    def _declare[E = Any, R = Any](
        self, kind: type, method: str, handler: Handler[T, E, R]
    ) -> Handler[T, E, R]:
        _check_parameters(handler, "tx", "event", "tables")
        if kind in self._others:
            raise ValueError(f"{method} is used twice in projection {self.name}; merge the handlers")
        self._others[kind] = handler
        return handler

    def _filter(self) -> Json:
        """Returns the parameters that select the events."""
        if Event in self._others:
            return self._selection
        if not self._by_type:
            raise ValueError(f"projection {self.name} has no handler for events; declare one with `on`")
        return self._selection | {"types": ",".join('"' + t.replace('"', '""') + '"' for t in self._by_type)}

    def _types(self) -> list[str]:
        """Returns those that the handlers and the query name."""
        items = self._query.items if self._query else ()
        return sorted({*self._by_type, *(name for item in items for name in item.get("types", ()))})

    def _handler_for(self, item: Item) -> Handler[T, Any, object] | None:
        """Also decodes the data of an event for that handler."""
        if not isinstance(item, Event):
            return self._others.get(type(item))
        if item.fault is not None:
            raise fault_of(item)
        if (versions := self._by_type.get(item.type)) is None:
            if Event not in self._others:
                raise LookupError(f"an upcaster has renamed it; declare a handler for {item.type}")
            return self._others[Event]
        handler, classes = versions.get(item.schema or 1) or next(iter(versions.values()))
        classes.decode(item)  # it refuses a version that has no class
        return handler


def _check_parameters(function: Callable[..., object], *parameters: str) -> None:
    name = getattr(function, "__name__", repr(function))
    if isgeneratorfunction(function) or isasyncgenfunction(function):
        raise TypeError(f"{name} is a generator, and would never run; remove its yield")
    try:
        signature(function, follow_wrapped=False, annotation_format=Format.FORWARDREF).bind(*parameters)
    except TypeError:
        raise TypeError(f"{name} must be a function with the parameters ({', '.join(parameters)})") from None
