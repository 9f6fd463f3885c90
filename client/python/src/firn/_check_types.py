"""Warns of misspelt types in conditions, which always hold.

docs/internals/decisions/clients.md has the rules.
"""

import re
from collections.abc import Iterator
from contextlib import suppress

from ._effects import Launch, Operation, WaitForSignal
from ._json import Json
from ._session import Call, Session, log

_QUESTIONS_MAX = 1000
_TYPES_MAX = 256
_WAIT_SECONDS = 0.2  # so that a short program shows the answer too
_TIMEOUT_SECONDS = 5
_BEGINS_WITH_UUID = re.compile(r"[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}", re.IGNORECASE)


def warn_of_types(session: Session, body: Json) -> Operation[None]:
    """`body` is that of an append."""
    parts, questions = [body, *body.get("schedules", ())], []
    for question in _questions(parts):
        if question not in session.type_checks and len(session.type_checks) < _QUESTIONS_MAX:
            session.type_checks.add(question)
            questions.append(question)
    if questions:
        written = sorted({event["type"] for part in parts for event in part.get("events", ())})
        ended = yield Launch(ask_about_types(session.for_operation(), questions, written[:_TYPES_MAX]))
        yield WaitForSignal(ended, _WAIT_SECONDS)


def _questions(parts: list[Json]) -> Iterator[tuple[str, ...]]:
    """Yields a category, followed by types."""
    for part in parts:
        for each in (*part.get("events", ()), *part.get("conditions", ())):
            types = each.get("unless_has", [])
            if "failIfEventsMatch" in each:
                types = [
                    name for item in each["failIfEventsMatch"]["items"] for name in item.get("types", ())
                ]
            if types:
                yield (_category(each), *sorted(set(map(str, types)))[:_TYPES_MAX])


def _category(condition: Json) -> str:
    start = str(condition.get("stream") or condition.get("prefix") or "")
    has_category = "-" in start and not _BEGINS_WITH_UUID.match(start)
    return start.partition("-")[0] if has_category else str(condition.get("category", ""))


def ask_about_types(
    session: Session, questions: list[tuple[str, ...]], written: list[str], asker: str = "a condition"
) -> Operation[None]:
    for category, *types in questions:
        body = {"category": category, "types": types, "written": written}
        where = f"{asker} on the category {category}" if category else asker
        # The user may be unable to read the category, or the client may be closed.
        with suppress(Exception):
            answer = yield from session.call(
                Call("POST", "checks/types", body=body, timeout=_TIMEOUT_SECONDS)
            )
            for note in answer["notes"]:
                message = f"{where} names a type that matches nothing: {note}"
                if (message,) not in session.type_checks:
                    session.type_checks.add((message,))
                    log.warning("%s", message)
