"""What mypy and `firn test` find in a changed copy of examples/payouts."""

import re
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from firn.testing import binary

TYPES = ["types", "definitions", "--out", "python/firn_types.py"]


@pytest.fixture
def example(tmp_path: Path) -> Path:
    for part in ("definitions", "python"):
        shutil.copytree(Path(__file__).parents[3] / "examples/payouts" / part, tmp_path / part)
    return tmp_path


@pytest.fixture(scope="module")
def mypy(tmp_path_factory: pytest.TempPathFactory) -> list[str]:
    return [
        sys.executable,
        "-m",
        "mypy",
        "--strict",
        f"--cache-dir={tmp_path_factory.mktemp('mypy')}",
        "python",
    ]


def run(directory: Path, command: list[str], status: int) -> str:
    done = subprocess.run(command, cwd=directory, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    assert done.returncode == status, done.stdout
    return done.stdout


def change(file: Path, old: str, new: str) -> None:
    assert old in file.read_text()
    file.write_text(file.read_text().replace(old, new))


def test_the_example_is_up_to_date_and_has_no_notes(example: Path) -> None:
    assert run(example, [binary(), *TYPES, "--check"], 0) == ""
    run(example, [binary(), "test", "definitions"], 0)


def test_a_misspelt_field_column_or_fold_fails(example: Path, mypy: list[str]) -> None:
    change(example / "python/payouts.py", "Debited(cents=", "Debited(cens=")
    for old, new in [("row.status for", "row.staus for"), ("Folds.account", "Folds.acount")]:
        change(example / "python/test_payouts.py", old, new)
    errors = run(example, mypy, 1)
    assert all(f'"{name}"' in errors for name in ("cens", "staus", "acount")), errors


def test_each_place_with_a_renamed_field_is_named(example: Path, mypy: list[str]) -> None:
    change(example / "definitions/schemas.yaml", "cents", "units")  # of Credited and Debited
    assert "out of date" in run(example, [binary(), *TYPES, "--check"], 1)
    run(example, [binary(), *TYPES], 0)
    named = run(example, mypy, 1) + run(example, [binary(), "test", "definitions", "-o", "text"], 1)

    old_name = re.compile(r"(Credited|Debited)(\(|, data: \{)cents|\$event\.data\.cents")
    places = [
        f"{file.relative_to(example)}:{number}"
        for file in sorted([*example.glob("python/*.py"), *example.glob("definitions/*")])
        for number, line in enumerate(file.read_text().splitlines(), 1)
        if old_name.search(line)
    ]
    assert len(places) == 9
    assert [place for place in places if not re.search(rf"{place}\b", named)] == [], named
