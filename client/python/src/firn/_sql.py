"""SQL over views and events."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from decimal import Decimal
from typing import Any, TypeForm, cast

from ._answers import parse_answer
from ._classes import is_record
from ._effects import Emit, Iteration, Operation, Sleep, StopOn
from ._json import Encoded, Json, dumps, present
from ._points import HasPosition, Point, Position, format_point, position_of
from ._rows import NoRows, Rows
from ._session import Call, Session
from ._stop import Stop
from ._typed import UNTYPED
from ._warnings import warn
from .errors import ProgramError, from_problem

Args = list[Any] | tuple[Any, ...] | Mapping[str, Any]

_QUERY_SECONDS = 12  # a query may run for 10
_TIMEOUT_MAX = 24 * 3600
_SILENCE_SECONDS = 10  # a node sends a comment in a watch every 3


@dataclass(frozen=True)
class Statement[R = dict[str, Any]]:
    """A query with its arguments and the class of its rows, as the functions of `firn types` return it."""

    sql: str
    args: Args = ()
    into: TypeForm[R] = field(default=UNTYPED, kw_only=True)

    def __post_init__(self) -> None:
        if self.into is not UNTYPED and not is_record(self.into):
            raise TypeError(f"into is {self.into!r}; pass a dataclass or a pydantic model for the rows")


def _query(statement: Statement[Any]) -> Json:
    """Returns the fields for a statement and its arguments."""
    if not isinstance(statement, Statement):
        raise TypeError(f"the statement is a {type(statement).__name__}; pass a firn.Statement, or use sql")
    args = statement.args
    if isinstance(args, list | tuple):
        args = list(map(_encode_arg, args))
    elif isinstance(args, Mapping):
        args = {name: _encode_arg(arg) for name, arg in args.items()}
    return present(sql=statement.sql, args=None if args is None else Encoded(dumps(args)))


def _encode_arg(arg: object) -> object:
    """Writes a whole Decimal as 100e0, because the node takes 100 for an integer."""
    if isinstance(arg, Decimal) and arg.as_tuple().exponent == 0:
        return Encoded(dumps(arg) + "e0")
    return arg


def sql(
    session: Session,
    statement: str,
    args: Args = (),
    *,
    at: Point | None = None,
    wait_for: Position | HasPosition | None = None,
    local: bool = False,
    allow_incomplete: bool = False,
    fail_on_warning: bool = False,
    timeout: float | None = None,
) -> Operation[Rows]:
    """Answers one SELECT. `args` is a list for `?`, or a mapping for `:name`.

    The query may run for 10 seconds, or for `timeout`. With `allow_incomplete`, a view that lacks an event
    answers with a FirnWarning instead of a ProgramError.
    """
    return rows(
        session,
        Statement(statement, args),
        at=at,
        wait_for=wait_for,
        local=local,
        allow_incomplete=allow_incomplete,
        fail_on_warning=fail_on_warning,
        timeout=timeout,
    )


def rows[R = dict[str, Any]](
    session: Session,
    statement: Statement[R],
    *,
    at: Point | None = None,
    wait_for: Position | HasPosition | None = None,
    local: bool = False,
    allow_incomplete: bool = False,
    fail_on_warning: bool = False,
    timeout: float | None = None,
) -> Operation[Rows[R]]:
    """Like `sql`, but each row is an instance of the statement's class."""
    body = _query(statement) | present(
        at=format_point(at),
        wait_for=position_of(wait_for),
        local=local or None,
        allow_incomplete=allow_incomplete or None,
        fail_on_warning=fail_on_warning or None,
    )
    session.rely_on(at, wait_for)
    if timeout is not None and not 0 < timeout <= _TIMEOUT_MAX:
        raise ValueError(f"the timeout is {timeout}; pass a positive number of seconds, up to {_TIMEOUT_MAX}")
    call = Call("POST", "sql", body=body, patience=max(_QUERY_SECONDS, timeout or 0), timeout=timeout)
    call.blocks = call.patience > _QUERY_SECONDS
    answer = yield from session.call(call)
    result: Rows[R] = Rows(answer, statement.into)
    for warning in result.warnings:
        warn(warning)
    return result


def watch(
    session: Session,
    statement: str,
    args: Args = (),
    *,
    allow_incomplete: bool = False,
    fail_on_warning: bool = False,
    stop: Stop | None = None,
) -> Iteration[Rows]:
    """Yields the answer to a query, and again whenever it has changed, through any outage.

    `stop` is as in `follow`.
    """
    query: Statement = Statement(statement, args)
    return watch_rows(
        session, query, allow_incomplete=allow_incomplete, fail_on_warning=fail_on_warning, stop=stop
    )


def watch_rows[R = dict[str, Any]](
    session: Session,
    statement: Statement[R],
    *,
    allow_incomplete: bool = False,
    fail_on_warning: bool = False,
    stop: Stop | None = None,
) -> Iteration[Rows[R]]:
    """Like `watch`, but each row is an instance of the statement's class."""
    options = present(allow_incomplete=allow_incomplete or None, fail_on_warning=fail_on_warning or None)
    body = _query(statement) | options
    return _watch(session, body, statement.into, stop)  # a generator would read the arguments too late


def _watch[R](session: Session, body: Json, into: TypeForm[R], stop: Stop | None) -> Iteration[Rows[R]]:
    yield StopOn(stop)
    call = Call("POST", "sql/watch", body=body, wait=_SILENCE_SECONDS, patience=_QUERY_SECONDS, stream=True)
    last: object = None
    warned: list[str] = []
    while True:
        try:
            token = yield from session.persist(call)
            buffer = b""
            with session.renewing(token), session.streaming():
                while chunk := (yield from session.receive(_SILENCE_SECONDS)):
                    *messages, buffer = (buffer + chunk).split(b"\n\n")
                    for answer in filter(None, map(_parse_message, messages)):
                        result: Rows[R] = Rows(answer, into)
                        for warning in result.warnings:
                            if str(warning) not in warned:
                                warn(warning)
                        warned = [str(warning) for warning in result.warnings]
                        if (current := (answer["columns"], answer["rows"], warned)) != last:
                            last = current
                            yield Emit([result])
        except ProgramError as error:
            if last is None:
                raise
            if str(error) != last:
                last = str(error)
                yield Emit([cast("Rows[R]", NoRows(error))])
            yield Sleep(1)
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
