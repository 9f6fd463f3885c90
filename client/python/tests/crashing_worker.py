"""A worker in a process of its own: crashing_worker.py MODE URLS GROUP FILE

It notes each event in the file. An event of the type Fatal kills it.
"""

import asyncio
import os
import signal
import sys

import firn

mode, urls, group, path = sys.argv[1:]
notes = os.open(path, os.O_WRONLY | os.O_APPEND)


def handle(delivery: firn.Delivery) -> None:
    if delivery.event.type == "Fatal":
        os.kill(os.getpid(), signal.SIGKILL)
    os.write(notes, f"{delivery.event.stream} {delivery.event.revision}\n".encode())
    if delivery.event.type == "Pause" and os.path.exists(f"{path}.{delivery.event.data}"):
        os.kill(os.getpid(), signal.SIGSTOP)


async def handle_async(delivery: firn.Delivery) -> None:
    handle(delivery)


if mode == "sync":
    firn.Firn(urls).work(group, handle)
else:
    asyncio.run(firn.AsyncFirn(urls).work(group, handle_async))
