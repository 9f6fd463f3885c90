"""Pastes pages' blocks into `zsh -f -i` on a terminal: as keystrokes, and as a bracketed paste.

    python3 .ci/zsh-check.py FIRN_BINARY PAGE…

The sh blocks run against `firn up`, and must print their claims. So must a shell block, which starts the
nodes itself: `firn up` is stopped for it. The console blocks would build, test and serve for ever: there,
go and firn only print their arguments, which must be those that sh passes.
"""

import errno
import os
import random
import re
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from contextlib import ExitStack, closing, contextmanager, nullcontext
from itertools import groupby, product
from pathlib import Path

import pexpect

PATIENCE_S = 120
PRINT_ARGUMENTS = "go() { printf '<%s>' go \"$@\"; }; firn() { printf '<%s>' firn \"$@\"; }\n"
COMMENT_FAILED = "zsh: command not found: #\nexit status 127\n"
DEFAULT_PORT = 7400
PORTS = 23  # that `firn up` spans, from its --port
EDITOR_READY = "\x1b[?2004h"  # zsh asks the terminal for bracketed pastes


class Zsh:
    def __init__(self, directory: Path, bracketed: bool) -> None:
        self.output = directory / "output"
        self.bracketed = bracketed
        self.terminal = pexpect.spawn("zsh -f -i", cwd=directory, timeout=PATIENCE_S, encoding="utf-8", codec_errors="replace")
        # The terminal echoes the claims, so the commands' output goes to a file.
        self.paste("exec >>output 2>&1; TRAPZERR() { echo exit status $? }\n")

    def paste(self, block: str) -> str:
        """Returns what the block's commands have printed."""
        self.output.write_text("")
        self.terminal.expect_exact(EDITOR_READY)
        keys = f"\x1b[200~{block}\x1b[201~\n" if self.bracketed else block
        self.terminal.send(f"{keys}echo block' 'ended >/dev/tty\n".replace("\n", "\r"))
        self.terminal.expect_exact("block ended")
        return self.output.read_text(encoding="utf-8").replace(COMMENT_FAILED, "")

    def close(self) -> None:
        self.terminal.close(force=True)


def free_ports() -> int:
    """Returns the first of PORTS free ports, below those that the kernel gives to connections."""
    while True:
        first = random.randrange(10000, 20000)
        try:
            with ExitStack() as listeners:
                for port in range(first, first + PORTS):
                    listeners.enter_context(socket.create_server(("127.0.0.1", port)))
            return first
        except OSError as error:
            if error.errno != errno.EADDRINUSE:
                raise


@contextmanager
def firn_up(directory: Path, port: int) -> Iterator[None]:
    path = directory / "up.log"
    command = ["firn", "up", f"--port={port}", "--kurrentdb-port=0"]
    with path.open("w") as log, subprocess.Popen(command, cwd=directory, stdout=log, stderr=log) as server:
        try:
            deadline = time.monotonic() + PATIENCE_S
            while "ready;" not in path.read_text():
                if server.poll() is not None or time.monotonic() > deadline:
                    sys.exit(f"firn up did not start:\n{path.read_text()}")
                time.sleep(0.2)
            yield
        finally:
            server.terminate()


def check_claims(block: str, printed: str) -> None:
    claims = re.findall(r"^# → '?(.+?)'?$", block, re.MULTILINE)
    failures = {"invalid": "exit status 2", "conflict": "exit status 3"}
    rest = printed
    for claim in claims:
        _, found, rest = rest.partition(failures.get(claim, claim))
        if not found:
            sys.exit(f"{block}\ndid not print {claim}:\n{printed}")
    if "zsh:" in printed or printed.count("exit status ") != sum(c in failures for c in claims):
        sys.exit(f"{block}\nfailed:\n{printed}")


def check_arguments(block: str, printed: str) -> None:
    wanted = subprocess.check_output(["sh", "-ec", PRINT_ARGUMENTS + block], text=True)
    if printed != wanted:
        sys.exit(f"{block}\nin sh:  {wanted}\nin zsh: {printed}")


def blocks(page: str, languages: str) -> list[tuple[str, str]]:
    found = re.findall(rf"^```({languages})\n(.*?)^```$", page, re.MULTILINE | re.DOTALL)
    return found or sys.exit(f"the page has no {languages} block")


def check(page: str, directory: Path, bracketed: bool) -> None:
    port = free_ports()
    os.environ["FIRN_ADDR"] = ",".join(f"127.0.0.1:{port + i}" for i in range(3))
    tour = re.sub(r"(?<=127\.0\.0\.1:)74\d\d", lambda found: str(int(found[0]) - DEFAULT_PORT + port), page)
    with closing(Zsh(directory, bracketed)) as zsh:
        for language, run in groupby(blocks(tour, "sh|shell"), key=lambda found: found[0]):
            with firn_up(directory, port) if language == "sh" else nullcontext():
                for _, block in run:
                    check_claims(block, zsh.paste(block))
        zsh.paste(PRINT_ARGUMENTS)
        for _, block in blocks(page, "console"):
            check_arguments(block, zsh.paste(block))


def main(firn: str, *pages: str) -> None:
    path = f"{Path(firn).absolute().parent}:{os.environ['PATH']}"
    os.environ.update(PATH=path, TERM="xterm", LC_ALL="C.UTF-8", no_proxy="127.0.0.1")
    for page, bracketed in product(pages, (False, True)):
        with tempfile.TemporaryDirectory() as directory:
            check(Path(page).read_text(encoding="utf-8"), Path(directory), bracketed)
    print("ok")


if __name__ == "__main__":
    main(*sys.argv[1:])
