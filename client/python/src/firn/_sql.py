"""SQL over views and events."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from decimal import Decimal
from typing import Any, Generic

from typing_extensions import TypeForm

from ._answers import parse_answer
from ._effects import Emit, Iteration, Operation, Sleep, StopOn
from ._json import Encoded, Json, dumps, present
from ._points import HasPosition, Point, Position, format_point, position_of
from ._rows import R, Rows, check_row_class
from ._session import Call, Session
from ._stop import Stop
from ._typed import UNTYPED
from ._warnings import warn
from .errors import from_problem

Args = list[Any] | tuple[Any, ...] | Mapping[str, Any]

_QUERY_SECONDS = 12  # a query may run for 10
_SILENCE_SECONDS = 10  # a node sends a comment in a watch every 3


@dataclass(frozen=True)
class Statement(Generic[R]):
    """A query with its arguments and the class of its rows, as the functions of `firn types` return it."""

    sql: str
    args: Args = ()
    into: TypeForm[R] = field(default=UNTYPED, kw_only=True)


def _query(statement: str | Statement[Any], args: Args, into: Any) -> tuple[Json, Any]:
    """Returns the fields for a statement and its arguments, and the class of its rows."""
    if isinstance(statement, Statement):
        if args or into is not UNTYPED:
            raise TypeError("a Statement has its own args and into; pass neither")
        args, into = statement.args, statement.into
        statement = statement.sql
    check_row_class(into)
    if isinstance(args, list | tuple):
        args = list(map(_encode_arg, args))
    elif isinstance(args, Mapping):
        args = {name: _encode_arg(arg) for name, arg in args.items()}
    return present(sql=statement, args=args), into


def _encode_arg(arg: object) -> object:
    """Writes a whole Decimal as 100e0, because the node takes 100 for an integer."""
    if isinstance(arg, Decimal) and arg.as_tuple().exponent == 0:
        return Encoded(dumps(arg) + "e0")
    return arg


def sql(
    session: Session,
    statement: str | Statement[R],
    args: Args = (),
    *,
    into: TypeForm[R] = UNTYPED,
    at: Point | None = None,
    wait_for: Position | HasPosition | None = None,
    local: bool = False,
    strict: bool = False,
    fail_on_warning: bool = False,
) -> Operation[Rows[R]]:
    """Answers one SELECT. `args` is a list for `?`, or a mapping for `:name`.

    With `into`, such as a dataclass, each row is an instance of it.
    A doubtful answer issues a FirnWarning, or with `fail_on_warning` raises ProgramError.
    """
    body, into = _query(statement, args, into)
    body |= present(
        at=format_point(at),
        wait_for=position_of(wait_for),
        local=local or None,
        strict=strict or None,
        fail_on_warning=fail_on_warning or None,
    )
    answer = yield from session.call(Call("POST", "sql", body=body, patience=_QUERY_SECONDS))
    rows: Rows[R] = Rows(answer, into)
    for warning in rows.warnings:
        warn(warning)
    return rows


def watch(
    session: Session,
    statement: str | Statement[R],
    args: Args = (),
    *,
    into: TypeForm[R] = UNTYPED,
    strict: bool = False,
    fail_on_warning: bool = False,
    stop: Stop | None = None,
) -> Iteration[Rows[R]]:
    """Yields the answer to a query, and again whenever it has changed, through any outage.

    `stop` is as in `follow`.
    """
    yield StopOn(stop)
    body, into = _query(statement, args, into)
    body |= present(strict=strict, fail_on_warning=fail_on_warning or None)
    call = Call("POST", "sql/watch", body=body, wait=_SILENCE_SECONDS, patience=_QUERY_SECONDS, stream=True)
    last = None
    warned: list[str] = []
    while True:
        token = yield from session.persist(call)
        buffer = b""
        with session.renewing(token), session.streaming():
            while chunk := (yield from session.receive(_SILENCE_SECONDS)):
                *messages, buffer = (buffer + chunk).split(b"\n\n")
                for answer in filter(None, map(_parse_message, messages)):
                    rows: Rows[R] = Rows(answer, into)
                    for warning in rows.warnings:
                        if str(warning) not in warned:
                            warn(warning)
                    warned = [str(warning) for warning in rows.warnings]
                    if (current := (answer["columns"], answer["rows"], warned)) != last:
                        last = current
                        yield Emit([rows])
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
