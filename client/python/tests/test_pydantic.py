"""A model's own settings, serializers and validators hold. Pydantic's JSON is the reference."""

from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from decimal import Decimal
from enum import Enum
from typing import Annotated, Any, Literal, TypedDict

import pydantic
import pytest
from pydantic import BaseModel, BeforeValidator, PlainSerializer, SecretStr
from test_codec import LONG, holder, read, stored

import firn

NOON = datetime(2026, 3, 1, 12, tzinfo=UTC)


class Open(BaseModel, extra="allow"):
    city: str = ""


class Plain(BaseModel):
    city: str = ""


class Closed(BaseModel, extra="forbid"):
    city: str = ""


@dataclass
class Record:
    city: str = ""


class Keys(TypedDict, total=False):
    city: str


def open_holder(annotation: Any, **options: Any) -> Any:
    config = pydantic.ConfigDict(extra="allow")
    model = pydantic.create_model("Held", __config__=config, v=(annotation, ...))
    return firn.event("Held", **options)(model)


def test_a_nested_model_may_allow_extra_fields() -> None:
    cls, text = holder("pydantic", list[Open]), '{"v":[{"city":"Bern","rate":0.10}]}'
    assert stored(read(cls, text)) == text
    with pytest.raises(firn.DecodeError, match="/other: Extra inputs"):
        read(cls, '{"v":[],"other":1}')


@pytest.mark.parametrize("nested", [Plain, Closed, Record, Keys])
def test_a_model_that_allows_extra_fields_hides_no_renamed_one_inside(nested: type) -> None:
    renamed = '{"v":{"town":"Bern"},"other":1}'
    with pytest.raises(firn.DecodeError, match="/v/town"):
        read(open_holder(nested), renamed)
    assert read(open_holder(nested, extra="ignore"), renamed).other == 1
    assert read(open_holder(nested), '{"v":{"city":"Bern"},"other":1}').other == 1


def for_json(function: Any) -> Any:
    return PlainSerializer(function, when_used="json")


class Coded(BaseModel, ser_json_bytes="base64", val_json_bytes="base64", ser_json_timedelta="float"):
    blob: bytes
    wait: timedelta


class ByMode(BaseModel):
    at: datetime

    @pydantic.field_serializer("at")
    def _seconds(self, at: datetime, info: pydantic.SerializationInfo) -> Any:
        return int(at.timestamp()) if info.mode == "json" else at


@pytest.mark.parametrize(
    ("annotation", "value"),
    [
        (Annotated[datetime, for_json(lambda at: int(at.timestamp()))], NOON),
        (list[Annotated[datetime, for_json(datetime.timestamp)]], [NOON + timedelta(seconds=0.5)]),
        (Annotated[Decimal, for_json(str)], LONG),
        (Annotated[Decimal, for_json(lambda amount: f"{amount:.2f}")], Decimal("1.1")),
        (Annotated[SecretStr, for_json(SecretStr.get_secret_value)], SecretStr("s")),
        (Coded, Coded(blob=b"\xff\x00", wait=timedelta(seconds=1.5))),
        (ByMode, ByMode(at=NOON)),
    ],
)
def test_serializers_for_json_are_used(annotation: Any, value: Any) -> None:
    cls = holder("pydantic", annotation)
    instance = cls(v=value)
    assert stored(instance) == instance.model_dump_json()
    assert read(cls, stored(instance)) == instance


@pytest.mark.parametrize(
    ("annotation", "value"),
    [
        (Annotated[datetime, for_json(lambda at: int(at.timestamp()))], NOON + timedelta(microseconds=1)),
        (Annotated[Decimal, for_json(lambda amount: f"{amount:.2f}")], Decimal("1.105")),
    ],
)
def test_a_serializer_that_loses_something_is_refused(annotation: Any, value: Any) -> None:
    instance = holder("pydantic", annotation)(v=value)
    with pytest.raises(ValueError, match=r"serializer loses data: /v.*round the value"):
        stored(instance)


def test_a_serializer_that_cannot_be_read_back_is_left_out() -> None:
    class Blob(BaseModel, ser_json_bytes="base64"):
        blob: bytes

    by_name = holder("pydantic", Annotated[Rate, for_json(lambda rate: rate.name)])
    assert stored(by_name(v=Rate.LOW)) == '{"v":0.070}'
    in_cents = holder("pydantic", Annotated[Decimal, for_json(lambda amount: int(amount * 100))])
    assert stored(in_cents(v=Decimal("1.50"))) == '{"v":1.50}'
    assert stored(holder("pydantic", Blob)(v=Blob(blob=b"ab"))) == '{"v":{"blob":"ab"}}'
    with pytest.raises(ValueError, match=r"/v/blob.*val_json_bytes"):
        stored(holder("pydantic", Blob)(v=Blob(blob=b"\xff")))


class Initialised(BaseModel):
    city: str = ""
    inner: Plain | None = None

    def __init__(self, **data: Any) -> None:
        if "town" in data:
            data["city"] = data.pop("town")
        super().__init__(**data)


def test_a_model_with_its_own_init_hides_no_unknown_field() -> None:
    cls = holder("pydantic", list[Initialised])
    assert read(cls, '{"v":[{"town":"Bern"}]}').v[0].city == "Bern"
    for text, path in (('{"v":[{"x":1}]}', "/v/0/x"), ('{"v":[{"inner":{"x":1}}]}', "/v/0/inner/x")):
        with pytest.raises(firn.DecodeError, match=path):
            read(cls, text)
        assert read(holder("pydantic", list[Initialised], extra="ignore"), text)


class Measured(BaseModel):
    metres: float
    price: Decimal

    @pydantic.model_validator(mode="before")
    @classmethod
    def _clamp(cls, data: Any) -> Any:
        return data | {"metres": min(data["metres"], 0.5)} if isinstance(data["metres"], float) else data


@pytest.mark.parametrize(
    "annotation",
    [
        Annotated[float, BeforeValidator(lambda v: v * 1.5)],
        Annotated[float | None, BeforeValidator(lambda v: -v if isinstance(v, float) else v)],
        Annotated[int, BeforeValidator(lambda v: round(v * 100.0))],
    ],
)
def test_a_validator_gets_the_floats_that_pydantic_would_give_it(annotation: Any) -> None:
    cls, text = holder("pydantic", annotation), '{"v":0.7}'
    assert read(cls, text) == cls.model_validate_json(text)


def test_a_validator_of_floats_leaves_a_decimal_its_digits() -> None:
    value = read(holder("pydantic", Measured), f'{{"v":{{"metres":0.7,"price":{LONG}}}}}').v
    assert (value.metres, str(value.price)) == (0.5, str(LONG))


class Rate(Enum):
    LOW = Decimal("0.070")


class Tree(BaseModel):
    type: Literal["tree"] = "tree"
    default: list[Annotated[Tree | Leaf, pydantic.Field(discriminator="type")]]


class Leaf(BaseModel):
    type: Literal["leaf"] = "leaf"
    metadata: dict[Decimal, frozenset[Decimal]]
    rate: Rate


def test_numbers_stay_numbers_in_a_recursive_model() -> None:
    cls = holder("pydantic", Tree)
    leaf = '{"type":"leaf","metadata":{"1.50":[1.0,2.10]},"rate":0.070}'
    text = '{"v":{"type":"tree","default":[{"type":"tree","default":[' + leaf + "]}]}}"
    assert stored(read(cls, text)) == text
    more = text.replace('"rate"', '"other":1,"rate"')
    assert stored(read(holder("pydantic", Tree, extra="ignore"), more)) == text
    with pytest.raises(firn.DecodeError):
        read(cls, more)
