"""Lets concurrent appends share a request.

This happens within one attempt, so each caller keeps its own retries, time limit and outcome.

Appends with the same address, token and store form a lane. An append leaves at once while its lane
has fewer than two requests in flight. Otherwise it waits in the lane, and all that wait leave together:
when a request ends, when they fill a request, or when the first has waited for 10 ms. A thread or task of
its own sends them, so that no caller depends on another, which may be slow or give up.

The first waiting append keeps its turn (see _turns.py), which stands for the request's connection.
"""

import threading
from collections.abc import Callable
from copy import copy
from dataclasses import dataclass, field, replace
from enum import Enum
from time import monotonic
from typing import Any

from ._answers import parse_answer
from ._effects import Operation, Receive, Send, WaitForSignal
from ._http import NotSent, Request, Response, TransportError
from ._signals import Signal

_IN_FLIGHT = 2
_GATHER_SECONDS = 0.01
_LINES_MAX = 256
_REQUEST_BYTES_MAX = 512 << 10
_LINE_BYTES_MAX = 64 << 10
_REFUSED_SECONDS = 60  # for which an address that lacks the route gets no shared request

Spawn = Callable[[Operation[None]], None]
"""Runs an operation in the background."""


class SharingRefused(Exception):
    """Nothing was applied. The attempt does not count, and the next one goes alone."""


class _Turn(Enum):
    ALONE = "the caller sends its own request, which counts as in flight"


@dataclass(eq=False, slots=True)
class _Lane:
    key: tuple[str | None, ...]
    in_flight: int = 0
    waiting: list[Line] = field(default_factory=list)
    waiting_bytes: int = 0


@dataclass(eq=False, slots=True)
class Line:
    """One caller's attempt."""

    lane: _Lane
    request: Request
    signal: Signal | None = None  # is set once there is an outcome
    outcome: Response | Exception | _Turn | None = None
    is_waiting: bool = False  # it is in `lane.waiting`
    is_first: bool = False


def send_append(
    request: Request, appends: SharedAppends, end_turn: Callable[[], None]
) -> Operation[Response]:
    """Takes the place of Send. May also raise SharingRefused."""
    line = appends.join(request)
    try:
        if line and line.signal:
            if not line.is_first:
                end_turn()
            elif not (yield WaitForSignal(line.signal, _GATHER_SECONDS)):
                appends.hurry(line)
            if line.outcome is None and not (yield WaitForSignal(line.signal, request.silence_seconds or 0)):
                appends.time_out(line)
            if isinstance(line.outcome, Response):
                return line.outcome
            if isinstance(line.outcome, Exception):
                raise copy(line.outcome) from line.outcome  # other threads raise it too
        response: Response = yield Send(request)
        return response
    finally:
        if line:
            appends.leave(line)


class SharedAppends:
    """The lanes of one client in one process."""

    def __init__(
        self, new_signal: Callable[[], Signal], spawn: Spawn, drop_idle: Callable[[str], None]
    ) -> None:
        self._new_signal, self._spawn, self._drop_idle = new_signal, spawn, drop_idle
        self._refused_until: dict[str, float] = {}  # by address
        self._lock = threading.RLock()  # guards the lanes and their waiting lines
        self._lanes: dict[tuple[str | None, ...], _Lane] = {}  # only those in use

    def join(self, request: Request) -> Line | None:
        """Returns None if the append cannot share. Otherwise `leave` must follow."""
        body = request.body or b""
        if len(body) > _LINE_BYTES_MAX or b"\n" in body or b"\r" in body:
            return None
        if self._refused_until and monotonic() < self._refused_until.get(request.address, 0):
            return None
        key, full = (request.address, request.token, request.cluster, request.history), None
        with self._lock:
            lane = self._lanes.get(key) or self._lanes.setdefault(key, _Lane(key))
            if lane.in_flight < _IN_FLIGHT and not lane.waiting:
                lane.in_flight += 1
                return Line(lane, request, None, _Turn.ALONE)
            if len(lane.waiting) == _LINES_MAX or lane.waiting_bytes + len(body) >= _REQUEST_BYTES_MAX:
                full = self._depart(lane)
            line = Line(lane, request, self._new_signal(), None, True, not lane.waiting)
            lane.waiting.append(line)
            lane.waiting_bytes += len(body) + 1
        self._start(full)
        return line

    def hurry(self, line: Line) -> None:
        """Sends the line and those that wait with it, however many requests are in flight."""
        with self._lock:
            lines = self._depart(line.lane) if line.is_waiting else None
        self._start(lines)

    def time_out(self, line: Line) -> None:
        with self._lock:
            if line.outcome is not None:
                return
            if line.is_waiting:
                self._withdraw(line)
                line.outcome = NotSent("timed out before it was sent")
                return
            line.outcome = TransportError("timed out")
        self._drop_idle(line.request.address)  # the retry may begin before the request has timed out too

    def leave(self, line: Line) -> None:
        if isinstance(line.outcome, Response):
            return
        with self._lock:
            was_waiting, lines = line.is_waiting, None
            if was_waiting:
                self._withdraw(line)
            if was_waiting and line.is_first:  # nobody else watches the time
                lines = self._depart(line.lane)
            elif line.outcome is _Turn.ALONE:
                lines = self._end_request(line.lane)
        self._start(lines)

    # These three need the lock. Two of them return lines for _start, which must run without it.

    def _withdraw(self, line: Line) -> None:
        line.is_waiting = False
        line.lane.waiting.remove(line)
        line.lane.waiting_bytes -= len(line.request.body or b"") + 1

    def _depart(self, lane: _Lane) -> list[Line] | None:
        waiting, lane.waiting, lane.waiting_bytes = lane.waiting, [], 0
        for line in waiting:
            line.is_waiting = False
        lines = [line for line in waiting if line.signal and not line.signal.is_abandoned]
        if lines:
            lane.in_flight += 1
        if len(lines) == 1:
            _settle(lines[0], _Turn.ALONE)
        return lines if len(lines) > 1 else None

    def _end_request(self, lane: _Lane) -> list[Line] | None:
        lane.in_flight -= 1
        lines = self._depart(lane) if lane.waiting and lane.in_flight < _IN_FLIGHT else None
        if lane.in_flight == 0:
            del self._lanes[lane.key]
        return lines

    def _start(self, lines: list[Line] | None) -> None:
        if lines:
            self._spawn(self._send(lines))

    def _send(self, lines: list[Line]) -> Operation[None]:
        rest: Response | Exception = TransportError("the shared response has no line for this append")
        longest = max((line.request for line in lines), key=lambda request: request.node_seconds or 0)
        body = b"\n".join([line.request.body or b"" for line in lines]) + b"\n"
        request = replace(
            longest, path="appends", body=body, stream=True, content_type="application/x-ndjson"
        )
        try:
            response: Response = yield Send(request)
            if response.is_success:
                unfinished = b""
                while piece := (yield Receive(request.silence_seconds)):
                    *texts, unfinished = (unfinished + piece).split(b"\n")
                    self._settle_all(lines, texts, response.cluster)
                self._settle_all(lines, [unfinished], response.cluster)
            elif _is_refusal(response.status):
                self._refused_until[request.address] = monotonic() + _REFUSED_SECONDS
                rest = SharingRefused()
            else:
                rest = response
        except Exception as error:
            rest = error
        finally:
            with self._lock:
                for line in lines:
                    _settle(line, rest)
                following = self._end_request(lines[0].lane)
            self._start(following)

    def _settle_all(self, lines: list[Line], texts: list[bytes], cluster: str | None) -> None:
        parsed = [_parse_line(text, len(lines), cluster) for text in texts if text]
        with self._lock:
            for index, response in filter(None, parsed):
                _settle(lines[index], response)


def _settle(line: Line, outcome: Response | Exception | _Turn) -> None:
    if line.outcome is None and line.signal is not None:
        line.outcome = outcome
        line.signal.set()


def _is_refusal(status: int) -> bool:
    """A proxy may block the route. 401 and 421 would apply to each append too."""
    return status == 501 or (400 <= status < 500 and status not in (401, 421))


def _parse_line(text: bytes, count: int, cluster: str | None) -> tuple[int, Response] | None:
    """Returns the index of an append, and the response that it would have got alone."""
    try:
        line: Any = parse_answer(text)
        index, is_result = line["index"], "result" in line
        answer = line["result" if is_result else "problem"]
        status = 200 if is_result else answer["status"]
    except ValueError, TypeError, KeyError:
        return None
    if type(index) is not int or not 0 <= index < count or not isinstance(answer, dict):
        return None
    if not is_result and not (type(status) is int and status >= 400 and isinstance(answer.get("kind"), str)):
        return None
    return index, Response(status, cluster, b"", answer)
