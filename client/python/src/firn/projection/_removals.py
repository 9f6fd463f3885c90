"""Stops a projection whose tables would keep what was erased or deleted."""

from .._effects import Operation
from .._events import after_page
from .._follow import Erased, StreamChange
from .._json import Json, dumps
from .._session import Call, Session
from ..errors import MissedError, ProgramError, TombstonedError
from ._definition import Projection
from ._errors import UnhandledError
from ._page import Page

_DELETES = StreamChange, "on_change", "deletes"
_REMEDIES = {"erasure": (Erased, "on_erasure", "erasures"), "delete": _DELETES, "tombstone": _DELETES}


def check_removals(session: Session, projection: Projection, page: Page) -> Operation[None]:
    for change in page.changes:
        if change["change"] not in _REMEDIES or change["position"] <= page.start.head:
            continue
        item, handler, kind = _REMEDIES[change["change"]]
        if kind in projection.ignore or item in projection._others:
            continue
        if (yield from _may_have_applied(session, projection, page, change)):
            raise UnhandledError(
                f"projection {projection.name} has stopped at position {change['position']}: the tables may"
                f" hold events that were erased or deleted in stream {change['stream']!r}; rebuild the"
                f" projection, or declare {handler}, or ignore=[{kind!r}]"
            )


def _may_have_applied(session: Session, projection: Projection, page: Page, removal: Json) -> Operation[bool]:
    """Follows the stream as the set did, which also shows deleted events."""
    kind, at, selection = removal["change"], removal["position"], projection._filter()
    params = {name: selection.get(name) for name in ("types", "query")}
    params |= {"stream": removal["stream"], "history": page.history, "began": page.start.began}
    # An erasure comes directly before its tombstone.
    first = f"@{max(1, at - 1)}" if kind == "tombstone" else removal.get("first_revision") or "@1"
    params |= {"from": first, "erasures": True, "wait": "0s"}
    if kind == "erasure" and projection._query:  # it may have taken the tags
        items = [
            {"types": one["types"]} if "types" in one else {"all": True} for one in projection._query.items
        ]
        params["query"] = dumps({"items": items})
    while True:
        try:
            seen = yield from session.persist(Call("GET", "follow", params))
        except MissedError, TombstonedError, ProgramError:
            return True
        for event in seen["events"]:
            is_erased = event.get("erased") and event["revision"] <= removal.get("last_revision", 0)
            if event["position"] < at and (kind != "erasure" or is_erased):
                return True
        for other in seen["changes"]:
            if other["change"] == "tombstone":
                return bool(other["position"] > page.start.head)  # nobody can read its events
            if kind == "tombstone" and other["change"] == "erasure" and "subject" not in other:
                return False
        if seen["caught_up"] and not seen["changes"]:
            return False
        params |= after_page(seen)
