"""Generates clients, and runs the examples of the manual's HTTP pages.

.ci/http-clients starts this in a scratch directory that has the tools and the pages, joined as http.md.
Usage: check.py FIRN_BINARY PORT
"""

import re
import signal
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path

FIRN, PORT = sys.argv[1], int(sys.argv[2])
PAGE = Path("http.md").read_text().replace("http://127.0.0.1:7420", f"http://127.0.0.1:{PORT + 20}")
PATIENCE = 300  # seconds


def run(*command: str) -> str:
    done = subprocess.run(command, check=False, capture_output=True, text=True, timeout=PATIENCE)
    assert done.returncode == 0, f"{command}:\n{done.stdout}{done.stderr}"
    return done.stdout + done.stderr


@contextmanager
def running(log: str, *command: str) -> Iterator[subprocess.Popen[bytes]]:
    with Path(log).open("a") as out, subprocess.Popen(command, stdout=out, stderr=out) as process:
        try:
            yield process
        except Exception:
            print(log, Path(log).read_text(), sep=":\n")
            raise
        finally:
            process.kill()


def until(what: str, holds: Callable[[], bool]) -> None:
    end = time.monotonic() + PATIENCE
    while not holds():
        assert time.monotonic() < end, f"waited in vain for {what}"
        time.sleep(0.05)


@contextmanager
def cluster(name: str) -> Iterator[None]:
    """Runs a cluster, and kills it at the end."""
    log = Path(f"{name}.log")
    log.write_text("")
    flags = (f"--dir={name}-data", "--nodes=1", f"--port={PORT}", "--kurrentdb-port=0")
    with running(log.name, FIRN, "up", *flags) as process:
        until("the cluster", lambda: "ready;" in log.read_text() or process.poll() is not None)
        assert process.poll() is None
        yield


def blocks(language: str) -> str:
    return "".join(re.findall(rf"^```{language}\n(.*?)^```", PAGE, re.DOTALL | re.MULTILINE))


def generate() -> None:
    with cluster("generate"):
        for line in blocks("console").splitlines():
            if " install " not in line:
                said = run(*line.split())
                assert not re.search("warn|error|deprecat", said, re.IGNORECASE), said
    for language, file in {"sh": "page.sh", "python": "page.py", "ts": "page.ts"}.items():
        Path(file).write_text(blocks(language))
    sources = ("page.py", "check.py")
    run("ruff", "check", "--ignore=I", *sources)  # the order of imports depends on where the client is
    run("mypy", "--strict", "--follow-imports=silent", *sources)
    run("npx", "oxlint", "--deny-warnings", "page.ts")
    run("npx", "tsc")


def check_page(language: str, *command: str) -> None:
    """What follows each arrow in the page must be printed, in that order."""
    with cluster(language):
        printed = rest = run(*command)
    promised = [words for _, words in re.findall(r"→ ('?)(.+)\1$", blocks(language), re.MULTILINE)]
    assert len(promised) >= 6, promised
    for words in promised:
        _, found, rest = rest.partition(words)
        assert found, f"{language}: {words} is not in\n{printed}"


signal.signal(signal.SIGTERM, signal.default_int_handler)  # so that the clusters are stopped
generate()
check_page("sh", "sh", "-e", "page.sh")
check_page("python", "python", "page.py")
check_page("ts", "node", "page.js")
print("ok")
