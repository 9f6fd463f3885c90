"""Events and plain dataclasses are made without their constructors, which must not show."""

import pickle
from dataclasses import asdict, dataclass, field, replace
from datetime import UTC, datetime
from typing import Any
from uuid import UUID, uuid4

import pytest

import firn
from firn._decode import decoder_of_class
from firn._events import parse_event
from firn._ids import command_uuid
from firn._plain_classes import is_plain


@dataclass(frozen=True)
class Plain:
    n: int
    text: str = "default"


@dataclass(slots=True)
class Slotted:
    n: int


@dataclass
class Checked:
    n: int

    def __post_init__(self) -> None:
        self.n += 1


@dataclass
class OwnInit:
    n: int

    def __init__(self, n: int) -> None:
        self.n = n + 1


@dataclass
class OwnSetter:
    n: int

    def __setattr__(self, name: str, value: int) -> None:
        super().__setattr__(name, value + 1)


@dataclass
class Derived:
    n: int
    seen: list[int] = field(init=False, default_factory=list)


@pytest.mark.parametrize("cls", [Plain, Slotted, Checked, OwnInit, OwnSetter, Derived])
def test_an_instance_is_what_its_constructor_makes(cls: Any) -> None:
    assert is_plain(cls) == (cls is Plain)
    assert decoder_of_class(cls, False)({"n": 1}) == cls(n=1)


def test_fields_keep_the_order_of_the_class() -> None:
    for data in ({"n": 1, "text": "a"}, {"text": "a", "n": 1}, {"n": 1, "text": "a", "other": 2}):
        assert list(vars(decoder_of_class(Plain, True)(data)).items()) == [("n", 1), ("text", "a")]


@pytest.mark.parametrize("extra", [{}, {"from_a_later_release": 1}])
def test_an_event_is_what_its_constructor_makes(extra: dict[str, int]) -> None:
    id, time = uuid4(), datetime(2026, 3, 1, 12, 0, 0, 500000, UTC)
    stored = {"tags": ["t"], "time": "2026-03-01T12:00:00.5Z", "id": str(id), "position": 2, "revision": 1}
    parsed = parse_event(stored | {"stream": "a-1", "type": "A", "data": {"n": 1}} | extra)
    made = firn.Event("a-1", "A", {"n": 1}, firn.Revision(1), firn.Position(2), id, time, ("t",))
    assert parsed == made == replace(parsed) == pickle.loads(pickle.dumps(parsed))
    assert (repr(parsed), asdict(parsed), vars(parsed)) == (repr(made), asdict(made), vars(made))
    assert (type(parsed.revision), type(parsed.position)) == (firn.Revision, firn.Position)


def test_a_random_command_id_is_a_uuid_of_version_4() -> None:
    ids = {command_uuid(None) for _ in range(100)}
    assert len(ids) == 100 and all(id.version == 4 and UUID(str(id)) == id for id in ids)
