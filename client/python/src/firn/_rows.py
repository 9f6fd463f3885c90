"""The answer to a query, as dicts or as instances of a class."""

from base64 import b64decode
from collections.abc import Callable
from datetime import datetime, timedelta
from decimal import Decimal
from functools import partial
from typing import Any, NoReturn

from ._answers import readable
from ._decode import alternatives, decoder_of_class, fields_of
from ._json import Json
from ._misfit import Misfit
from ._points import timed_position
from ._typed import UNTYPED
from ._warnings import FirnWarning
from .errors import DecodeError, ProgramError

_Parser = Callable[[Any], Any]
_PARSERS: dict[str, _Parser] = {
    "real": float,
    "decimal": Decimal,
    "time": datetime.fromisoformat,
    "blob": b64decode,
}


class Rows[R = dict[str, Any]](list[R]):
    """The answer to a query, as of `position`.

    Its views lack `failed` rows, the beginning of `partial` rows, and `keyless` events.
    `warnings` says that in words, and whatever else is doubtful.
    `elapsed` is the time that the node took. A watch gives None.
    `error` is set if a watch has no answer until a view is repaired. Any other use then raises it.
    """

    error: ProgramError | None = None

    def __init__(self, answer: Json, into: Any = UNTYPED) -> None:
        self.columns: list[str] = answer["columns"]
        self.position = timed_position(answer["position"], answer.get("checkpoint_time"))
        self.failed = self.partial = self.keyless = 0
        for view in answer["views"].values():
            self.failed += view["failed"]
            self.partial += view.get("partial", 0)
            self.keyless += view.get("keyless", 0)
        self.elapsed = timedelta(milliseconds=float(answer["elapsed_ms"])) if "elapsed_ms" in answer else None
        self.warnings = [FirnWarning(each["message"], each["kind"]) for each in answer.get("warnings", ())]
        if len(set(self.columns)) < len(self.columns):
            raise ValueError(f"the columns {self.columns} repeat a name; rename one with AS")
        kinds = dict(zip(self.columns, answer["types"], strict=True))
        if into is UNTYPED:
            parsers = {name: _PARSERS[kind] for name, kind in kinds.items() if kind in _PARSERS}
        else:
            parsers = _parsers_for(into, kinds)
        for row in readable(answer["rows"], "a value in the rows"):
            cells: Any = dict(zip(self.columns, row, strict=True))
            for name, parse in parsers.items():
                if cells[name] is not None:
                    cells[name] = parse(cells[name])
            self.append(cells if into is UNTYPED else _instance(into, cells, len(self)))


class NoRows:
    """Takes the place of `Rows` with an error. As a list, it could pass for an empty one."""

    def __init__(self, error: ProgramError) -> None:
        self.error = error

    def _fail(self, *_: object) -> NoReturn:
        raise self.error

    __getattr__ = __getitem__ = __iter__ = __len__ = _fail


def _parsers_for(cls: type, kinds: dict[str, str | None]) -> dict[str, _Parser]:
    """Most cells stay JSON, for the class's own decoder. A computed column gets its type from its values."""
    parsers: dict[str, _Parser] = {}
    for name, annotation in fields_of(cls, kinds).items():
        if name not in kinds:  # it must not pass as a column that is always NULL
            message = f"the result has no column {name!r}, only {', '.join(kinds)}"
            raise _error(f"{message}; select it, or correct {cls.__name__}", "/" + name)
        members, kind = alternatives(annotation), kinds[name]
        if kind == "integer" and bool in members and int not in members:
            parsers[name] = lambda cell: {0: False, 1: True}.get(cell, cell)
        elif kind in _PARSERS and (kind == "blob" or object in members or Any in members):
            parsers[name] = _PARSERS[kind]
        elif kind in ("decimal", None) and float in members and Decimal not in members:
            parsers[name] = partial(_unless_rounded, name)
    return parsers


def _unless_rounded(name: str, cell: Any) -> Any:
    """The many places of a quotient may be lost, as in a real column, but not its cents."""
    is_rounded = type(cell) is Decimal and Decimal(repr(float(cell))) != cell
    if is_rounded and (cell.adjusted() >= 13 or cell.as_tuple().exponent >= -12):
        advice = "write CAST(… AS decimal) and read a Decimal, or CAST(… AS real) to round"
        raise _error(f"a float would round a value of the column {name!r}; {advice}", "/" + name)
    return cell


def _instance(cls: type, cells: Json, index: int) -> Any:
    try:
        return decoder_of_class(cls, True)(cells)
    except Misfit as misfit:
        message = f"row {index} of the result does not match {cls.__name__}: {misfit}"
        raise _error(message, misfit.path) from misfit.__cause__


def _error(message: str, field: str) -> DecodeError:
    error = DecodeError(message)
    error.field = field
    return error
