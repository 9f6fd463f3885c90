"""A generated module reads every value that its schema accepts, and appends it again without loss.

The values are drawn from the schemas of client/scenarios/drawn, or of the directory FIRN_DRAWN_DIR.
FIRN_DRAWN_COUNT says how many for each schema, and FIRN_DRAWN_SEED chooses others.
"""

import importlib
import json
import math
import os
import re
import subprocess
from collections.abc import Iterator
from dataclasses import dataclass
from decimal import Decimal
from pathlib import Path
from typing import Any
from urllib.parse import unquote

import httpx
import pytest
from hypothesis import HealthCheck, Phase, given, seed, settings, strategies
from hypothesis.configuration import set_hypothesis_home_dir
from hypothesis_jsonschema import from_schema
from pydantic import BaseModel

from firn import Firn, NewEvent, dumps
from firn._classes import is_declared
from firn.testing import binary, temporary_firn

DEFINITIONS = Path(os.environ.get("FIRN_DRAWN_DIR") or Path(__file__).parents[2] / "scenarios" / "drawn")
COUNT = int(os.environ.get("FIRN_DRAWN_COUNT") or 20)
SEED = int(os.environ.get("FIRN_DRAWN_SEED") or 1)

Schema = dict[str, Any]


def target(root: Schema, ref: str) -> Any:
    found: Any = root
    for step in unquote(ref).split("/")[1:]:
        found = found[int(step) if isinstance(found, list) else step.replace("~1", "/").replace("~0", "~")]
    return found


def applying(root: Schema, schemas: list[Any]) -> list[Schema]:
    """Returns the schemas, with all their subschemas that are about the same value."""
    found: list[Schema] = []
    pending = list(schemas)
    while pending:
        schema = pending.pop()
        if not isinstance(schema, dict) or any(schema is other for other in found):
            continue
        found.append(schema)
        pending += [schema.get(keyword) for keyword in ("if", "then", "else", "not")]
        for keyword in "allOf", "anyOf", "oneOf":
            pending += schema.get(keyword, [])
        for keyword in "dependentSchemas", "dependencies":
            pending += schema.get(keyword, {}).values()
        if "$ref" in schema:
            pending.append(target(root, schema["$ref"]))
    return found


def named(schemas: list[Schema]) -> set[str]:
    names: set[str] = set()
    for schema in schemas:
        names.update(schema.get("properties", []), schema.get("required", []))
        for keyword in "dependentRequired", "dependentSchemas", "dependencies":
            for name, needs in schema.get(keyword, {}).items():
                names.update([name], needs if isinstance(needs, list) else [])
    return names


def of_field(schema: Schema, name: str) -> list[Any]:
    found = [sub for pattern, sub in schema.get("patternProperties", {}).items() if re.search(pattern, name)]
    if name in schema.get("properties", {}):
        found.append(schema["properties"][name])
    return found or [schema.get("additionalProperties", schema.get("unevaluatedProperties"))]


def of_item(schema: Schema, index: int) -> Any:
    first, rest = schema.get("prefixItems", []), schema.get("items")
    if isinstance(rest, list):
        first, rest = rest, schema.get("additionalItems")
    return first[index] if index < len(first) else rest


def is_open(schema: Schema) -> bool:
    others = schema.get("additionalProperties", schema.get("unevaluatedProperties", False))
    return others is not False or "patternProperties" in schema


def in_draft_7(root: Schema, schema: Any, depth: int = 0) -> Any:
    """Rewrites a schema for the generator, which knows no later draft and no recursion."""
    if isinstance(schema, list):
        return [in_draft_7(root, one, depth) for one in schema]
    if not isinstance(schema, dict):
        return schema
    if depth > 4:
        return False
    old: Schema = {}
    for keyword, value in schema.items():
        if keyword in ("properties", "patternProperties"):
            old[keyword] = {name: in_draft_7(root, sub, depth) for name, sub in value.items()}
        elif keyword in ("dependencies", "dependentRequired", "dependentSchemas"):
            needs = {name: in_draft_7(root, sub, depth) for name, sub in value.items()}
            old["dependencies"] = old.get("dependencies", {}) | needs
        elif keyword in ("const", "enum"):
            old[keyword] = value
        elif keyword in ("exclusiveMinimum", "exclusiveMaximum") and isinstance(value, bool):
            continue  # draft 4; the store refuses the bound itself
        elif keyword not in ("$schema", "$id", "id", "$ref", "$defs", "definitions", "default", "examples"):
            old[keyword] = in_draft_7(root, value, depth)
    if "prefixItems" in old:
        old["items"], old["additionalItems"] = old.pop("prefixItems"), old.get("items", True)
    if "unevaluatedProperties" in old:
        listed = dict.fromkeys(sorted(named(applying(root, [schema]))), True)
        old["properties"] = listed | old.get("properties", {})
        old["additionalProperties"] = old.pop("unevaluatedProperties")
    if "$ref" in schema:
        return {"allOf": [old, in_draft_7(root, target(root, schema["$ref"]), depth + 1)]}
    return old


def draw(schema: Any, count: int) -> list[str]:
    texts: list[str] = []

    @seed(SEED)
    @settings(
        max_examples=count,
        phases=[Phase.generate],
        database=None,
        deadline=None,
        suppress_health_check=list(HealthCheck),
    )
    @given(from_schema(in_draft_7(schema, schema), custom_formats={"uuid": strategies.uuids().map(str)}))
    def collect(value: object) -> None:
        texts.append(json.dumps(value))

    collect()
    return texts


def picked(type: str) -> list[str]:
    path = DEFINITIONS / "picked.txt"
    lines = path.read_text().split("\n") if path.exists() else []
    return [line.removeprefix(f"{type} ") for line in lines if line.startswith(f"{type} ")]


def same_scalar(before: object, after: object, formats: set[str]) -> bool:
    are_numbers = isinstance(before, Decimal) and isinstance(after, Decimal)
    if are_numbers and formats & {"double", "float"} and math.isfinite(float(str(before))):
        return float(str(before)).hex() == float(str(after)).hex()
    return type(before) is type(after) and before == after


def differences(root: Schema, schemas: list[Any], before: Any, after: Any, path: str = "") -> Iterator[str]:
    here = applying(root, schemas)
    if isinstance(before, dict) and isinstance(after, dict):
        names = named(here)
        keeps_all = not names or any(map(is_open, here))
        yield from (f"{path}/{name} was added" for name in after if name not in before)
        for name, value in before.items():
            if name in after:
                subschemas = [sub for schema in here for sub in of_field(schema, name)]
                yield from differences(root, subschemas, value, after[name], f"{path}/{name}")
            elif keeps_all or name in names:
                yield f"{path}/{name} was lost"
    elif isinstance(before, list) and isinstance(after, list) and len(before) == len(after):
        for i, (one, other) in enumerate(zip(before, after, strict=True)):
            yield from differences(root, [of_item(schema, i) for schema in here], one, other, f"{path}/{i}")
    elif not same_scalar(before, after, {schema["format"] for schema in here if "format" in schema}):
        yield f"{path or 'the data'} became {after!r}"


@dataclass(frozen=True)
class Stored:
    type: str
    schema: Any
    stream: str
    text: str


@pytest.fixture(scope="module")
def url() -> Iterator[str]:
    with temporary_firn(DEFINITIONS) as address:
        yield address


@pytest.fixture(scope="module")
def http(url: str) -> Iterator[httpx.Client]:
    with httpx.Client(base_url=url, headers={"Content-Type": "application/json"}, timeout=60) as client:
        yield client


@pytest.fixture(scope="module")
def stored(http: httpx.Client, tmp_path_factory: pytest.TempPathFactory) -> list[Stored]:
    """Each value has a stream of its own, because a read ends at the first event that fails."""
    set_hypothesis_home_dir(tmp_path_factory.mktemp("hypothesis"))
    events: list[Stored] = []

    def accepts(type: str, schema: Any, text: str) -> bool:
        stream = f"drawn-{len(events)}"
        response = http.post(f"/streams/{stream}", params={"type": type}, content=text)
        assert response.status_code in (201, 400), response.text
        if response.is_success:
            events.append(Stored(type, schema, stream, text))
        return response.is_success

    for definition in http.get("/v1/definitions/schemas").json()["definitions"]:
        source = json.loads(definition["source"])
        type, schema = source["type"], source["schema"]
        accepted = 0
        for count in [COUNT, COUNT * 5] if COUNT else []:  # the generator gets some keywords wrong
            drawn = draw(schema, count)  # fewer if the schema has no more values
            accepted = sum(accepts(type, schema, text) for text in drawn)
            if accepted >= min(COUNT, len(drawn)) / 2:
                break
            assert count == COUNT, f"the store accepts only {accepted} of the values of {type}: {drawn}"
        accepted += sum(accepts(type, schema, text) for text in picked(type))
        assert accepted, f"{type} has no values"
    assert events
    return events


def raw(http: httpx.Client, stream: str) -> Any:
    text = http.get("/v1/events", params={"stream": stream}).text
    [event] = json.loads(text, parse_int=Decimal, parse_float=Decimal)["events"]
    return event["data"]


def is_refused_as_input(event: Stored) -> bool:
    """A model reads these from the store, but is not made from them."""
    return event.type == "WithoutTypes" or "1e400" in event.text


def failures(db: Firn, http: httpx.Client, events: Any, kind: str, event: Stored) -> Iterator[str]:
    before, copy = raw(http, event.stream), f"{kind}-{event.stream}"
    step = "the read"
    try:
        [data] = [read.data for read in db.read(event.stream, events=events)]
        step = "the append"
        if is_declared(type(data)):
            db.append(NewEvent(copy, data))
        else:  # a schema with properties and no type has let in another value
            assert not isinstance(before, dict), "an object has no class"
            db.append(NewEvent(copy, event.type, dumps(data).encode(), content_type="application/json"))
        yield from differences(event.schema, [event.schema], before, raw(http, copy))
        if kind == "pydantic" and isinstance(before, dict) and not is_refused_as_input(event):
            step = "model_validate_json"
            assert isinstance(data, BaseModel)
            assert type(data).model_validate_json(event.text) == data
    except Exception as error:
        yield f"{step} raised {type(error).__name__}: {error}"


@pytest.mark.parametrize("kind", ["dataclasses", "pydantic"])
def test_values_are_read_and_appended_without_loss(
    db: Firn, http: httpx.Client, stored: list[Stored], tmp_path: Path, kind: str
) -> None:
    module = tmp_path / f"drawn_{kind}.py"
    flags = ["--pydantic"] if kind == "pydantic" else []
    subprocess.run([binary(), "types", DEFINITIONS, "--out", module, *flags], check=True)
    with pytest.MonkeyPatch.context() as patch:
        patch.syspath_prepend(tmp_path)
        events = importlib.import_module(module.stem).AnyEvent
    report = [
        f"{event.type} {event.text[:300]}\n    {'; '.join(found)!a}"
        for event in stored
        if (found := list(failures(db, http, events, kind, event)))
    ]
    if report:
        summary = f"{len(report)} of {len(stored)} values fail with the seed {SEED}"
        pytest.fail("\n".join([summary, *report]), pytrace=False)
