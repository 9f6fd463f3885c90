"""Instances on their way to JSON and back, without a server."""

import subprocess
import sys
from collections.abc import Sequence
from dataclasses import dataclass, field, make_dataclass
from datetime import UTC, date, datetime, timedelta, timezone, tzinfo
from decimal import Decimal
from enum import Enum, IntEnum
from typing import Annotated, Any, Literal, NewType
from uuid import UUID, uuid4

import pydantic
import pytest

import firn
from firn import NewEvent
from firn._parts import encode
from firn.testing import given

Sku = NewType("Sku", str)
type Amounts = list[Decimal]
NOON = datetime(2026, 3, 1, 12, 0, 0, 500, timezone(timedelta(hours=2)))
LONG = Decimal("12345678901234567890.10")


class Colour(Enum):
    RED = "red"


class Size(IntEnum):
    SMALL = 1


@dataclass(frozen=True)
class Line:
    price: Decimal
    parts: list[Line] = field(default_factory=list)


class Address(pydantic.BaseModel):
    city: str


class Ambiguous(tzinfo):
    """A zone whose clocks are always in the repeated hour."""

    def utcoffset(self, time: datetime | None) -> timedelta:
        return timedelta(hours=1 if time and time.fold else 2)

    def dst(self, time: datetime | None) -> None:
        return None

    def tzname(self, time: datetime | None) -> None:
        return None


def holder(kind: str, annotation: Any, **options: Any) -> Any:
    """Returns an event's class with the one field `v`."""
    if kind == "dataclass":
        return firn.event("Held", **options)(make_dataclass("Held", [("v", annotation)]))
    return firn.event("Held", **options)(pydantic.create_model("Held", v=(annotation, ...)))


def stored(instance: Any) -> str:
    return firn.dumps(encode([NewEvent("a-1", instance)], uuid4())["events"][0]["data"])


def read(cls: Any, text: str) -> Any:
    decider = firn.Decider[Any](None, lambda _, event: event.data, events=cls)
    return given(decider, NewEvent("a-1", "Held", firn.loads(text))).state


@pytest.fixture(params=["dataclass", "pydantic"])
def kind(request: pytest.FixtureRequest) -> str:
    return str(request.param)


@pytest.mark.parametrize(
    ("annotation", "value", "text"),
    [
        (Decimal, LONG, "12345678901234567890.10"),
        (Decimal, Decimal("100"), "100"),
        (Decimal, Decimal("1E+3"), "1E+3"),
        (float, 0.1, "0.1"),
        (int, 10**30, "1" + "0" * 30),
        (bool, True, "true"),
        (datetime, NOON.astimezone(UTC), '"2026-03-01T10:00:00.000500Z"'),
        (date, date(2026, 3, 1), '"2026-03-01"'),
        (UUID, UUID(int=1), '"00000000-0000-0000-0000-000000000001"'),
        (Colour, Colour.RED, '"red"'),
        (Size, Size.SMALL, "1"),
        (Literal["a", "b"], "b", '"b"'),
        (Sku, "s", '"s"'),
        (Amounts, [LONG], f"[{LONG}]"),
        (Annotated[int, "note"] | None, 1, "1"),
        (Decimal | None, None, "null"),
        (int | str, "1", '"1"'),
        (int | Decimal, Decimal("2.0"), "2.0"),
        (
            Line,
            Line(LONG, [Line(Decimal("0.10"))]),
            f'{{"price":{LONG},"parts":[{{"price":0.10,"parts":[]}}]}}',
        ),
        (Line | Address, Address(city="Bern"), '{"city":"Bern"}'),
        (tuple[int, ...], (1, 2), "[1,2]"),
        (tuple[int, date], (1, date(2026, 3, 1)), '[1,"2026-03-01"]'),
        (Sequence[int], [1], "[1]"),
        (frozenset[str], frozenset("a"), '["a"]'),
        (dict[Colour, Decimal], {Colour.RED: LONG}, f'{{"red":{LONG}}}'),
        (dict[int, str], {7: "a"}, '{"7":"a"}'),
        (dict[str, Any], {"a": [LONG, None]}, f'{{"a":[{LONG},null]}}'),
    ],
)
def test_values_come_back_exactly(kind: str, annotation: Any, value: Any, text: str) -> None:
    cls = holder(kind, annotation)
    assert stored(cls(v=value)) == f'{{"v":{text}}}'
    back = read(cls, f'{{"v":{text}}}').v
    assert back == value
    assert isinstance(value, datetime) or repr(back) == repr(value)


def test_times_are_stored_in_utc_and_sets_in_order(kind: str) -> None:
    twice = NOON.replace(tzinfo=Ambiguous(), fold=1)
    assert stored(holder(kind, datetime)(v=twice)) == '{"v":"2026-03-01T11:00:00.000500Z"}'
    assert stored(holder(kind, set[str])(v=set("edcba"))) == '{"v":["a","b","c","d","e"]}'


@pytest.mark.parametrize(
    ("annotation", "text", "pointer"),
    [
        (int, "{}", "/v"),
        (int, '{"v":1,"w/x":2}', "/w~1x"),
        (int, '{"v":1.5}', "/v"),
        (int, '{"v":null}', "/v"),
        (float, '{"v":9007199254740993}', "/v"),
        (list[float], '{"v":[1,9007199254740993.0]}', "/v/1"),
        (int, "[]", ""),
        (str, '{"v":1}', "/v"),
        (Decimal, '{"v":"12,50"}', "/v"),
        (Decimal, '{"v":"NaN"}', "/v"),
        (Decimal, '{"v":true}', "/v"),
        (Colour, '{"v":"SECRET"}', "/v"),
        (date, '{"v":"SECRET"}', "/v"),
        (list[str], '{"v":"ab"}', "/v"),
        (list[Line] | None, '{"v":[{"price":1},{"price":"SECRET"}]}', "/v/1/price"),
        (Line, '{"v":{"price":1,"items":[]}}', "/v/items"),
        (Address, '{"v":{"city":"Bern","zip":"SECRET"}}', "/v/zip"),
    ],
)
def test_data_that_does_not_fit_is_an_error(kind: str, annotation: Any, text: str, pointer: str) -> None:
    with pytest.raises(firn.DecodeError, match="Held at revision 0 of 'a-1' does not match") as raised:
        read(holder(kind, annotation), text)
    error = raised.value
    assert (error.stream, error.revision, error.type, error.field) == ("a-1", 0, "Held", pointer)
    assert "SECRET" not in str(error) and error.__cause__ is None


@pytest.mark.parametrize(
    ("annotation", "value"),
    [
        (int, "true"),
        (int, '"1"'),
        (bool, "1"),
        (Size, "true"),
        (float, "1e999"),
        (int, "1e999999999"),
        (datetime, '"2026-03-01T12:00:00"'),
        (tuple[int, int], "[1]"),
        (dict[Decimal, int], '{"1":1,"1.0":2}'),
    ],
)
def test_a_dataclass_converts_nothing(annotation: Any, value: str) -> None:
    with pytest.raises(firn.DecodeError, match="/v"):
        read(holder("dataclass", annotation), f'{{"v":{value}}}')


def test_what_a_class_may_accept(kind: str) -> None:
    assert str(read(holder(kind, Decimal), '{"v":"12.50"}').v) == "12.50"
    assert repr(read(holder(kind, list[int]), '{"v":[5.0,5E+3]}').v) == "[5, 5000]"
    floats = read(holder(kind, list[float]), '{"v":[9007199254740992,1e23,123456789012345680000]}')
    assert floats.v == [2.0**53, 1e23, 1.2345678901234568e20]
    lenient = holder(kind, Line, extra="ignore")
    assert read(lenient, '{"v":{"price":1,"new":2},"new":3}').v == Line(Decimal(1), parts=[])


@dataclass(frozen=True)
class TaxedLine(Line):
    tax: int = 0


@pytest.mark.parametrize(
    ("kind", "annotation", "value"),
    [
        ("dataclass", Decimal, 0.5),
        ("dataclass", int, "1"),
        ("dataclass", bytes, b"a"),
        ("dataclass", date, NOON),
        ("dataclass", Line, TaxedLine(LONG)),
        ("dataclass", str | UUID, UUID(int=1)),
        ("dataclass", Any, NOON),
        ("dataclass", dict[str, Any], {"a": 0.5}),
        ("pydantic", pydantic.JsonValue, 1.5),
        ("dataclass", datetime, NOON.replace(tzinfo=None)),
        ("pydantic", datetime, NOON.replace(tzinfo=None)),
        ("pydantic", Line, TaxedLine(LONG)),
        ("pydantic", float, float("nan")),
        ("pydantic", pydantic.SecretStr, "it would be stored as stars"),
    ],
)
def test_what_would_not_come_back_is_not_stored(kind: str, annotation: Any, value: Any) -> None:
    with pytest.raises(ValueError, match="this Held cannot be stored: /v"):
        stored(holder(kind, annotation)(v=value))


def test_a_model_keeps_its_own_rules() -> None:
    @firn.event("Held")
    class Strict(pydantic.BaseModel, strict=True):
        net_total: Decimal = pydantic.Field(alias="netTotal", gt=0)
        at: datetime
        count: int
        link: pydantic.AnyUrl

        @pydantic.computed_field  # type: ignore[prop-decorator]
        @property
        def double(self) -> int:
            return 2 * self.count

    value = Strict(netTotal=LONG, at=NOON, count=1, link=pydantic.AnyUrl("urn:a"))
    text = f'{{"netTotal":{LONG},"at":"2026-03-01T10:00:00.000500Z","count":1,"link":"urn:a"}}'
    assert stored(value) == text and read(Strict, text) == value
    for old, new, pointer in ((":1,", ':"1",', "/count"), (f"{LONG}", "0", "/netTotal")):
        with pytest.raises(firn.DecodeError, match=pointer):
            read(Strict, text.replace(old, new))


@pytest.mark.parametrize(("annotation", "value"), [(datetime, NOON), (Decimal, Decimal(5)), (Decimal, LONG)])
def test_a_strict_field(annotation: Any, value: Any) -> None:
    cls = holder("pydantic", Annotated[annotation, pydantic.Field(strict=True)])
    assert read(cls, stored(cls(v=value))).v == value
    with pytest.raises(firn.DecodeError, match="/v"):
        read(holder("pydantic", pydantic.StrictInt), '{"v":"3"}')


def test_a_pydantic_dataclass_and_a_model_with_extra_fields() -> None:
    @firn.event("Held")
    @pydantic.dataclasses.dataclass
    class Checked:
        v: Annotated[Decimal, pydantic.Field(gt=0)]

    @firn.event("Held")
    class Open(pydantic.BaseModel, extra="allow"):
        pass

    assert read(Checked, stored(Checked(LONG))) == Checked(LONG)
    with pytest.raises(firn.DecodeError, match="/v: Input should be greater"):
        read(Checked, '{"v":0}')
    assert stored(read(Open, '{"v":0.10}')) == '{"v":0.10}'


def test_a_dataclass_may_derive_and_check_fields() -> None:
    @firn.event("Held")
    @dataclass(slots=True)
    class Positive:
        v: int
        double: int = field(init=False)

        def __post_init__(self) -> None:
            if self.v < 1:
                raise ValueError("too small")
            self.double = 2 * self.v

    assert stored(Positive(1)) == '{"v":1}'
    with pytest.raises(firn.DecodeError, match="too small"):
        read(Positive, '{"v":0}')


def test_dataclasses_do_not_import_pydantic() -> None:
    program = """
import dataclasses, sys, firn, firn.testing
A = firn.event("A")(dataclasses.make_dataclass("A", [("v", int)]))
decider = firn.Decider(None, lambda _, event: event.data, events=A)
assert firn.testing.given(decider, firn.NewEvent("a-1", A(1))).state == A(1)
assert not [name for name in sys.modules if "pydantic" in name and not name.startswith("firn.")]
"""
    subprocess.run([sys.executable, "-c", program], check=True)
