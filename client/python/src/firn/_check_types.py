"""Warns of misspelt types among those that a projection handles."""

from contextlib import suppress

from ._effects import Operation
from ._session import Call, Session, log

_TIMEOUT_SECONDS = 5


def ask_about_types(
    session: Session, questions: list[tuple[str, ...]], written: list[str], asker: str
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
                log.warning("%s names a type that matches nothing: %s", where, note)
