"""Follows docs/learn/tutorial.md as a reader of each language does, in a new directory outside the checkout.

    python3 .ci/tutorial.py [--shell zsh] PACKAGES_DIRECTORY [LANGUAGE…]

It saves each file, and gives each command to one shell. A command must print its "# →" claims. It may fail
only if a claim says "refuses", and must print no note or warning of Firn's. One that ends in & runs in the
background, and the next one waits for its claims. Only the reader of Go has Go and the checkout.

The commands are those of the page, except that /path/to/… is filled in, and that the server and the service
choose free ports.
"""

import argparse
import json
import os
import re
import shlex
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from contextlib import closing, suppress
from dataclasses import dataclass
from pathlib import Path

REPOSITORY = Path(__file__).resolve().parent.parent
PAGE = "docs/learn/tutorial.md"
PATIENCE_S = 300  # for the claims of a command in the background

COMMON_TOOLS = ["curl", "mkdir", "sh", "uname"]
TOOLS = {"Go": None, "Python": ["python3"], "TypeScript": ["node", "npm"]}  # None: the whole PATH

LANGUAGE_BLOCK = re.compile(r"^<details><summary>(\w+)</summary>\n.*?^</details>\n", re.MULTILINE | re.DOTALL)
CODE_BLOCK = re.compile(r"^```(\w*)\n(.*?)^```$", re.MULTILINE | re.DOTALL)
FILE_NAME = re.compile(r"(?:#|//|--) ([\w./]+\.\w+)\n")
COMMAND = re.compile(r"^([^#\n].*)\n((?:# → .*\n)*)", re.MULTILINE)
CLAIM = re.compile(r"^# → '?(.+?)'?$", re.MULTILINE)
REMARK = re.compile(r"^(?:note: |warning: |! ).*", re.MULTILINE)


class Untrue(Exception):
    """The page does not do what it says."""


@dataclass
class Command:
    line: str
    claims: list[str]


@dataclass
class File:
    name: str
    text: str


def as_read_in(language: str, page: str) -> str:
    return LANGUAGE_BLOCK.sub(lambda block: block[0] if block[1] == language else "", page)


def steps(page: str) -> Iterator[Command | File]:
    for kind, body in CODE_BLOCK.findall(page):
        if kind == "sh":
            yield from (Command(line, CLAIM.findall(claims)) for line, claims in COMMAND.findall(body))
        elif name := FILE_NAME.match(body):
            yield File(name[1], body)
        else:
            raise Untrue(f"this block is no sh block, and names no file:\n{body}")


class Shell:
    """Runs commands one at a time. Closing it ends all that they have left running."""

    def __init__(self, program: str, directory: Path, environment: dict[str, str]) -> None:
        self.outputs = directory / "outputs"
        self.outputs.mkdir()
        self.count = 0
        self.process = subprocess.Popen(
            [program],
            cwd=directory,
            env=environment,
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            text=True,
            start_new_session=True,
        )

    def ask(self, line: str) -> str:
        """Returns the one line that the command prints."""
        assert self.process.stdin and self.process.stdout
        print(line, file=self.process.stdin, flush=True)
        return self.process.stdout.readline().removesuffix("\n")

    def run(self, line: str) -> tuple[str, Path]:
        """Returns the exit status, and the file of the output."""
        self.count += 1
        output = self.outputs / str(self.count)
        return self.ask(f"{{ {line}\n}} >{shlex.quote(str(output))} 2>&1 </dev/null; echo $?"), output

    def close(self) -> None:
        with suppress(ProcessLookupError):
            os.killpg(self.process.pid, signal.SIGTERM)
        self.process.communicate()


def check(shell: Shell, command: Command) -> str:
    """Runs the command, and returns what it has printed."""
    status, output = shell.run(command.line)

    def missing() -> list[str]:
        printed = output.read_text(encoding="utf-8")
        return [claim for claim in command.claims if claim not in printed]

    if command.line.endswith("&"):
        deadline = time.monotonic() + PATIENCE_S
        while missing() and shell.run("kill -0 $!")[0] == "0" and time.monotonic() < deadline:
            time.sleep(0.1)
    printed = output.read_text(encoding="utf-8")
    if (status != "0") != any("refuses" in claim for claim in command.claims):
        raise Untrue(f"{command.line}\nhas the exit status {status}:\n{printed}")
    if missing():
        raise Untrue(f"{command.line}\ndid not print {missing()}:\n{printed}")
    if command.line.startswith("firn ") and REMARK.search(printed):
        raise Untrue(f"{command.line}\nprinted a note or a warning:\n{printed}")
    return printed


def environment_of(language: str, directory: Path) -> dict[str, str]:
    environment = {name: value for name, value in os.environ.items() if not name.startswith("FIRN_")}
    if (tools := TOOLS[language]) is not None:
        (directory / "tools").mkdir()
        for tool in COMMON_TOOLS + tools:
            (directory / "tools" / tool).symlink_to(sys.executable if tool == "python3" else find(tool))
        environment["PATH"] = str(directory / "tools")
    return environment | {
        "FIRN_CONFIG_DIR": str(directory / "config"),
        "PIP_CONSTRAINT": str(REPOSITORY / "client/python/requirements-dev.txt"),
        "PIP_NO_COMPILE": "0",  # pip reads this as the value of --compile
        "PORT": "0",
        "no_proxy": ",".join(filter(None, ["127.0.0.1", os.environ.get("no_proxy")])),
        "npm_config_prefer_offline": "true",
    }


def find(tool: str) -> str:
    return shutil.which(tool) or sys.exit(f"install {tool}")


def follow(page: str, shell: Shell, packages: Path) -> None:
    replacements = {
        "/path/to/firn": shlex.quote(str(REPOSITORY)),
        "/path/to/release-files": shlex.quote(str(packages)),
        "firn up ": "firn up --port 0 ",
    }
    for step in steps(page):
        if isinstance(step, File):
            Path(shell.ask("pwd"), step.name).write_text(step.text, encoding="utf-8")
            continue
        for old, new in replacements.items():
            step.line = step.line.replace(old, new)
        printed = check(shell, step)
        if step.line.startswith("firn up "):
            node = json.loads(next(line for line in printed.splitlines() if line.startswith("{")))
            shell.run(f"export FIRN_ADDR={node['address']} FIRN_URL=http://{node['http']}")
        elif service := re.search(r"listening on (\S+)", printed):
            replacements["http://127.0.0.1:8000"] = service[1]


def main() -> None:
    parser = argparse.ArgumentParser()
    parser.add_argument("--shell", default="bash")
    parser.add_argument("packages", type=Path)
    parser.add_argument("languages", nargs="*", default=list(TOOLS))
    arguments = parser.parse_args()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))  # so that the shell is closed

    for language in arguments.languages:
        page = as_read_in(language, (REPOSITORY / PAGE).read_text(encoding="utf-8"))
        with tempfile.TemporaryDirectory() as name:
            directory = Path(name)
            environment = environment_of(language, directory)
            with closing(Shell(find(arguments.shell), directory, environment)) as shell:
                try:
                    follow(page, shell, arguments.packages.resolve())
                except Untrue as error:
                    sys.exit(f"{PAGE} in {language}: {error}")
        print(f"the tutorial works in {language}", flush=True)


if __name__ == "__main__":
    main()
