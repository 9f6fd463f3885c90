"""The examples of the manual run."""

import os
import subprocess
import sys

import psycopg
import pytest

from firn.testing import temporary_firn


@pytest.mark.parametrize("command", [[sys.executable, "guide.py"], ["node", "guide.js"]], ids=["py", "ts"])
def test_the_examples(command: list[str], request: pytest.FixtureRequest) -> None:
    schema = f"guide_{request.node.callspec.id}"
    with psycopg.connect(autocommit=True) as connection, temporary_firn() as url:
        connection.execute(f"CREATE SCHEMA {schema}")
        env = os.environ | {"FIRN_URL": url, "PGOPTIONS": f"-c search_path={schema}"}
        ended = subprocess.run(command, env=env, capture_output=True, text=True, timeout=90)
        assert (ended.returncode, ended.stderr) == (0, "")
        assert connection.execute(f"SELECT customer, paid FROM {schema}.orders").fetchall() == [("Ada", True)]
