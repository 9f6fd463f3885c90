"""Asks all given addresses for their cluster and its history: at first, and then every few seconds.

Calls start the surveys, so an idle client makes none. A call waits long only if the choice may change.
"""

from collections.abc import Callable, Collection, Sequence
from functools import partial
from math import inf
from time import monotonic

from . import errors
from ._cluster import Cluster, Probe, Shown, log
from ._effects import Operation, WaitForSignal
from ._http import Store
from ._lineage import Lineage
from ._signals import Signal

SURVEY_SECONDS = 2.0  # for an address to answer
_INTERVAL_SECONDS = 5.0
_FIRST_GRACE_SECONDS = 0.5  # how long a call waits for the answers, unless the choice may change
_GRACE_SECONDS = 0.1

type Launch = Callable[[Operation[None]], Signal]  # see Pool.start


class _Poll:
    """A question to several addresses at once."""

    def __init__(self, launch: Launch, urls: Sequence[str], ask: Callable[[str], Operation[Shown]]) -> None:
        def record(url: str) -> Operation[None]:
            self.answers[url] = yield from ask(url)

        self.answers: dict[str, Shown] = {}
        self._pending = {url: launch(record(url)) for url in urls}

    def wait(self, seconds: float, but_not_for: Collection[str] = ()) -> Operation[None]:
        end = monotonic() + seconds
        for url, ended in list(self._pending.items()):
            if url not in but_not_for and (yield WaitForSignal(ended, end - monotonic())):
                del self._pending[url]


class Surveys:
    """Threads share this without a lock. Each change is one assignment."""

    def __init__(self, given: Sequence[str], cluster: Cluster, launch: Launch) -> None:
        self._given = list(dict.fromkeys(given))
        self._cluster, self._launch = cluster, launch
        self._slow: set[str] = set()  # the addresses whose last answer took longer than the grace
        self.lineage = Lineage()
        self._asked = -inf
        self._doubt = False  # a given address has shown news since the last decision
        self._mismatch = False  # one has shown another history

    def is_due(self, current: str) -> bool:
        """A client that uses its only address makes no survey, while that shows its history."""
        is_needed = self._given != [current] or self._mismatch or bool(self.lineage.conflict)
        return self._doubt or (is_needed and monotonic() - self._asked >= _INTERVAL_SECONDS)

    def note_refusal(self, url: str) -> None:
        """A node of the cluster has refused a request for the client's history."""
        if url in self._given:
            self._doubt = True

    def admit(self, history: str) -> None:
        """Raises if a given address shows another history. A client without one takes this."""
        if self.lineage.own is None:
            self.lineage = Lineage(history, frozenset([history]))
        if history != self.lineage.own:
            self._mismatch = True
            self._note(history)
            raise errors.UnavailableError(self.lineage.refusal(history))

    def run(self, probe: Probe, members: Sequence[str]) -> Operation[list[str]]:
        """Returns the addresses that have shown the history which the client uses afterwards."""
        cluster, is_first = self._cluster.id, self.lineage.own is None
        if not is_first:
            self._asked = monotonic()  # other calls need not wait
        slow = set() if is_first else self._slow.copy()
        poll = _Poll(self._launch, self._given, partial(self._ask, probe))
        yield from poll.wait(_FIRST_GRACE_SECONDS if is_first else _GRACE_SECONDS, slow)
        early = poll.answers.copy()
        self._slow.update(url for url in self._given if url not in early)
        if self._needs_all(early, is_first):
            yield from poll.wait(2 * SURVEY_SECONDS)
        answers = {url: poll.answers[url] for url in self._given if url in poll.answers}
        self._cluster.choose(answers)
        if cluster is None and self._cluster.id and any(a.status == 401 for a in answers.values()):
            return (yield from self.run(probe, members))  # now it can name the cluster
        shown, own = self._histories(answers), self.lineage.own
        if shown and own and own not in shown.values():
            shown |= yield from self._find_own(probe, members, own)
        self.lineage, warning = self.lineage.decide(self._given, shown)
        self._doubt = self._mismatch = False
        if any(answer.is_accepted for answer in answers.values()):
            self._asked = monotonic()
        if warning:
            log.warning("%s", warning)
        return [url for url, history in shown.items() if history == self.lineage.own]

    def _ask(self, probe: Probe, url: str) -> Operation[Shown]:
        began = monotonic()
        answer = yield from probe(url, True, Store())
        if answer.status == 401 and self._cluster.id:
            # A restored node may not know the token. It shows its history to those who name its cluster.
            answer = yield from probe(url, False, Store(self._cluster.id))
        if monotonic() - began < _GRACE_SECONDS:
            self._slow.discard(url)
        if answer.history and self.lineage.own and answer.id == self._cluster.id:
            self._note(answer.history)  # it may come too late for its survey
        return answer

    def _note(self, history: str) -> None:
        if self.lineage.is_news(history):
            self._doubt = True

    def _needs_all(self, answers: dict[str, Shown], is_first: bool) -> bool:
        if self._doubt:
            return True
        if is_first:
            histories = {answer.history for answer in answers.values() if answer.history}
            return len(histories) > 1 or not any(answer.status for answer in answers.values())
        shown = self._histories(answers)
        is_contested = self._mismatch or bool(self.lineage.conflict)
        return not self.lineage.is_settled(shown) if shown else is_contested

    def _histories(self, answers: dict[str, Shown]) -> dict[str, str]:
        return {url: a.history for url, a in answers.items() if a.history and a.id == self._cluster.id}

    def _find_own(self, probe: Probe, members: Sequence[str], own: str) -> Operation[dict[str, str]]:
        """Asks the members before the client leaves its history.

        A learned address gets no token here. A store with users then only confirms the ids that are named.
        """
        store = Store(self._cluster.id, own)
        learned = [url for url in members if url not in self._given]
        poll = _Poll(self._launch, learned, lambda url: probe(url, False, store))
        yield from poll.wait(2 * SURVEY_SECONDS)
        return {url: own for url, history in self._histories(poll.answers.copy()).items() if history == own}
