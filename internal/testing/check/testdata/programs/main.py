"""The Python program of TestReleaseIsUpgradedUnderClients, which says what it must do and print."""

import itertools
import os
import sys
import time
import traceback
from collections.abc import Callable
from threading import Thread

import firn
from firn import NewEvent, Revision

name = sys.argv[1]
db = firn.Firn(timeout=300)


def report(what: str, position: int) -> None:
    os.write(1, f"{what} {position}\n".encode())  # in one piece, because threads share the output


def follow() -> None:
    for item in db.follow(category=name):
        if isinstance(item, firn.Event):
            report("followed", item.position)


def work() -> None:
    db.work(name, lambda delivery: report("handled", delivery.event.position))


def decision(count: int) -> list[NewEvent]:
    return [NewEvent(f"{name}-decided", "Counted", {"n": count})]


def write() -> None:
    counter = firn.Decider(0, lambda count, _: count + 1)
    for n in itertools.count():
        event = NewEvent(f"{name}-appended", "Counted", {"n": n}, expect=Revision(n - 1) if n else "none")
        report("appended", db.append(event).position)
        decided = db.decide(f"{name}-decided", counter, decision, command_id=f"{name} {n}", command_input=n)
        report("decided", decided.position)
        time.sleep(0.1)


def exit_after(task: Callable[[], None]) -> None:
    try:
        task()
    except Exception:
        traceback.print_exc()
    os._exit(1)


Thread(target=exit_after, args=[follow]).start()
Thread(target=exit_after, args=[work]).start()
exit_after(write)
