"""Runs the Parquet section of a guide on a new node. Then asks firn sql and DuckDB the same questions,
after exports that were killed. FIRN_PERMITS may name real events; otherwise they are made up."""

import contextlib
import datetime
import decimal
import glob
import io
import json
import os
import random
import re
import socket
import subprocess
import sys
import time

import duckdb
import pyarrow.parquet


def firn(*args, stdin=b""):
    return subprocess.run(["firn", *args], input=stdin, stdout=subprocess.PIPE, check=True).stdout


def same(what, got, want):
    if got != want:
        sys.exit(f"{what}:\ngot  {got!r:.2000}\nwant {want!r:.2000}")


def free_address():
    with socket.create_server(("127.0.0.1", 0)) as s:
        return f"127.0.0.1:{s.getsockname()[1]}"


def run_guide(path):
    """A shell block must print its claims (# → TEXT) somewhere, a Python block exactly those."""
    with open(path, encoding="utf-8") as page:
        section = page.read().split("\n## Parquet\n")[1].split("\n## ")[0]
    names, ran = {}, set()
    for language, code in re.findall(r"^```(\w*)\n(.*?)^```$", section, re.M | re.S):
        claims = re.findall(r"# → (.*)", code)
        ran.add(language)
        if language == "yaml":
            with open(code.split()[1], "w", encoding="utf-8") as file:
                file.write(code)
        elif language == "sh":
            printed = subprocess.check_output(["sh", "-ec", code], text=True)
            same(f"claims that are not in {printed}", [c for c in claims if c.strip("'") not in printed], [])
        elif language == "python":
            with contextlib.redirect_stdout(io.StringIO()) as printed:
                exec(code, names)
            same(code, printed.getvalue().splitlines(), claims)
    same("the guide's languages", ran - {""}, {"yaml", "sh", "python"})


def made_up_events():
    dice = random.Random(1)
    for n in range(5000):
        yield json.dumps({
            "specversion": "1.0", "id": str(n), "source": "check", "type": f"Step{dice.randrange(9)}",
            "subject": f"permit-{dice.randrange(500)}",
            "time": (datetime.datetime(2011, 1, 1) + n * datetime.timedelta(minutes=61)).isoformat() + "Z",
            "data": {"resource": f"Résource{dice.randrange(20)}"} if n > 4000 else {},
        })


def export_with_kills():
    """Two runs at once are killed whenever they have added files."""
    export = ["export", "--category", "permit", "-o", "parquet", "--into", "permits"]
    for _ in range(4):
        files = len(glob.glob("permits/*/*.parquet"))
        runs = [subprocess.Popen(["firn", *export], stdout=subprocess.DEVNULL) for _ in range(2)]
        while len(glob.glob("permits/*/*.parquet")) < files + 10 and runs[0].poll() is None:
            time.sleep(0.03)
        for run in runs:
            run.kill()
            same("a run has failed", run.wait() > 0, False)
        same("duplicates", duckdb.sql("SELECT count(*) - count(DISTINCT position) FROM 'permits/**/*.parquet'").fetchall(), [(0,)])
        firn("append", "permit-late", "--type", "Late")
    firn(*export)


def compare_answers():
    with open("permits.ndjson", "wb") as file:
        file.write(firn("read", "--category", "permit", "--no-mark"))
    lines = "read_json('permits.ndjson', columns = {position: 'BIGINT', stream: 'TEXT', type: 'TEXT', id: 'TEXT', data: 'JSON'})"
    files = "'permits/*/*.parquet'"
    for question in [
        "SELECT position, stream, type, id FROM {} WHERE stream LIKE 'permit-%' ORDER BY 1",
        "SELECT type, count(*), count(DISTINCT stream) FROM {} WHERE stream LIKE 'permit-%' GROUP BY 1 ORDER BY 1",
        "SELECT coalesce(data->>'resource', ''), count(*) FROM {} WHERE stream LIKE 'permit-%' GROUP BY 1 ORDER BY 1",
    ]:
        want = [tuple(json.loads(line).values()) for line in firn("sql", question.format("events")).splitlines()]
        same(f"{question} has rows", bool(want), True)
        for table in files, lines:
            same(question.format(table), duckdb.sql(question.format(table)).fetchall(), want)
    by_day = "SELECT substr(time, 1, 10), count(*) FROM events WHERE stream LIKE 'permit-%' GROUP BY 1 ORDER BY 1"
    want = [tuple(json.loads(line).values()) for line in firn("sql", by_day).splitlines()]
    same("events by day", duckdb.sql(f"SELECT day::TEXT, count(*) FROM {files} GROUP BY 1 ORDER BY 1").fetchall(), want)
    print(f"{sum(n for _, n in want)} events of {len(want)} days: firn sql and DuckDB agree")


def check_types():
    firn("append", "odd-1", "--type", "Odd", "--data", r'"\ud800"')
    firn("export", "odd-1", "-o", "parquet", "--into", "odd")
    same("half a surrogate pair", duckdb.sql("SELECT data, data_binary FROM 'odd/*/*.parquet'").fetchall(), [(None, rb'"\ud800"')])
    answer = firn("sql", "SELECT -amount AS a, due, iif(due IS NULL, 1, 'x') AS mixed FROM payments ORDER BY _key LIMIT 2", "-o", "parquet")
    same("an answer's values", pyarrow.parquet.read_table(io.BytesIO(answer)).to_pydict(), {
        "a": [decimal.Decimal("-0.10"), decimal.Decimal("-0.20")],
        "due": [datetime.datetime(2026, 3, 1, tzinfo=datetime.UTC), None],
        "mixed": ['"x"', "1"],
    })


listen, peer = free_address(), free_address()
os.environ["FIRN_ADDR"] = listen
node = subprocess.Popen(["firn", "serve", "--id", "n1", "--dir", "node", "--listen", listen, "--peer", peer, "--bootstrap", f"n1={peer}"],
                        stderr=subprocess.DEVNULL)
try:
    while subprocess.run(["firn", "read", "--all"], capture_output=True).returncode != 0:
        same("the node's exit status", node.poll(), None)
        time.sleep(0.1)
    permits = os.environ.get("FIRN_PERMITS")  # first, since only an empty store keeps their times
    firn("import", permits or "-", "--keep-time", stdin=b"" if permits else "\n".join(made_up_events()).encode())
    run_guide(sys.argv[1])
    check_types()
    export_with_kills()
    compare_answers()
finally:
    node.kill()
    node.wait()
