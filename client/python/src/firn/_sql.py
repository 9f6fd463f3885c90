"""SQL over views and events."""

from base64 import b64decode
from collections.abc import Callable, Mapping
from contextlib import suppress
from decimal import Decimal
from typing import Any

import httpx

from ._answers import parse_answer, readable
from ._effects import Emit, Iteration, Operation, Receive, Sleep
from ._json import Json, parse_time, present
from ._points import HasPosition, Point, Position, format_point, position_of
from ._session import Call, Session
from .errors import from_problem

Args = list[Any] | tuple[Any, ...] | Mapping[str, Any]

_QUERY_SECONDS = 12  # a query may run for 10
_SILENCE_SECONDS = 20  # a watch gets a comment every 15
_PARSERS: dict[str, Callable[[Any], Any]] = {
    "real": float,
    "decimal": Decimal,
    "time": parse_time,
    "blob": b64decode,
}


class Rows(list[dict[str, Any]]):
    """The answer to a query, as of `position`. `failed` counts rows that its views have lost."""

    def __init__(self, answer: Json) -> None:
        self.columns: list[str] = answer["columns"]
        self.position = Position(answer["position"])
        self.failed: int = sum(view["failed"] for view in answer["views"].values())
        if len(set(self.columns)) < len(self.columns):
            raise ValueError(f"the columns {self.columns} repeat a name; rename one with AS")
        parsers = [_PARSERS.get(name) for name in answer["types"]]
        for row in readable(answer["rows"], "a value in the rows"):
            cells = zip(self.columns, parsers, row, strict=True)
            self.append({name: parse(v) if parse and v is not None else v for name, parse, v in cells})


def sql(
    session: Session,
    statement: str,
    args: Args = (),
    *,
    at: Point | None = None,
    wait_for: Position | HasPosition | None = None,
    local: bool = False,
    strict: bool = False,
) -> Operation[Rows]:
    """Answers one SELECT. `args` is a list for `?`, or a mapping for `:name`."""
    body = present(sql=statement, args=args, at=format_point(at), wait_for=position_of(wait_for))
    body |= present(local=local or None, strict=strict or None)
    return Rows((yield from session.call(Call("POST", "sql", body=body, patience=_QUERY_SECONDS))))


def watch(session: Session, statement: str, args: Args = (), *, strict: bool = False) -> Iteration[Rows]:
    """Yields the answer to a query, and again whenever it has changed, through any outage."""
    body = {"sql": statement, "args": args, "strict": strict}
    call = Call("POST", "sql/watch", body=body, wait=_SILENCE_SECONDS, patience=_QUERY_SECONDS, stream=True)
    last = None
    while True:
        yield from session.persist(call)
        buffer = b""
        with suppress(httpx.RequestError):
            while chunk := (yield Receive()):
                *messages, buffer = (buffer + chunk).split(b"\n\n")
                for answer in filter(None, map(_parse_message, messages)):
                    if (current := (answer["columns"], answer["rows"])) != last:
                        last = current
                        yield Emit(Rows(answer))
        yield Sleep(0.2)


def _parse_message(message: bytes) -> Json | None:
    """Returns the answer in a server-sent event. A passing failure has none: the stream ends next."""
    data = b"\n".join(line[5:] for line in message.split(b"\n") if line.startswith(b"data:"))
    answer: Json | None = parse_answer(data) if data else None
    if answer and "error" in answer:
        error = from_problem(answer["error"])
        if error.retry == "no":
            raise error
        return None
    return answer
