"""Chooses among the histories of one cluster.

A restore begins a new history under the same cluster id, and the old nodes may still run.
docs/internals/formats/history.md has the rules, and scenarios/vectors/histories.json the cases for all
clients.
"""

from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace


def descends(history: str, ancestor: str) -> bool:
    """An id names its three nearest ancestors; see docs/internals/formats/history.md."""
    return _names(history, ancestor) and not _names(ancestor, history)


def _names(history: str, ancestor: str) -> bool:
    digits = history.replace("-", "")
    return ancestor[:6] in (digits[14:20], digits[20:26], digits[26:])


@dataclass(frozen=True)
class Lineage:
    """`shown` always maps addresses to their histories. An address that is down shows nothing."""

    own: str | None = None  # the history in use
    seen: frozenset[str] = frozenset()
    conflict: str = ""  # why changes are refused
    warned: frozenset[frozenset[str]] = frozenset()  # the other histories, since own was chosen

    def is_replaced(self, history: str) -> bool:
        return any(descends(later, history) for later in self.seen)

    def is_news(self, history: str) -> bool:
        """Reports whether an address that shows this history may change the choice by itself."""
        explained = history in self.seen and (self.conflict or self.is_replaced(history))
        return history != self.own and not explained

    def is_settled(self, shown: Mapping[str, str]) -> bool:
        """Reports whether these answers allow a decision without those that are still missing."""
        present = set(shown.values())
        return not self.conflict and self.own in present and not any(map(self.is_news, present))

    def decide(self, given: Sequence[str], shown: Mapping[str, str]) -> tuple[Lineage, str]:
        """Returns the choice after a survey, and a warning or ""."""
        present, seen = frozenset(shown.values()), self.seen
        if not present:
            return self, ""
        if len(present) == 1 and all(url in shown for url in given):  # a restore was undone, if any
            seen = frozenset(later for later in seen if not descends(later, *present))
        new = Lineage(self.own, seen | present, "", self.warned)
        votes = Counter(history for history in shown.values() if not new.is_replaced(history))
        if votes and self.own not in votes:
            new = Lineage(votes.most_common(1)[0][0], new.seen)

        places = _describe(shown)
        if len(votes) > 1:
            warning = (
                "two histories of the cluster answer, and neither is known to descend from the other:"
                f" {places}. The client refuses changes, and reads from history {new.own}."
                " Stop the nodes of the history that must not continue"
            )
            new = replace(new, conflict=warning)
        elif not votes:
            warning = (
                f"only nodes from before a restore or recovery answer: {places}. The client waits for"
                f" history {new.own}. Start its nodes, or restart the client to go back"
            )
        elif len(present) > 1:
            warning = (
                f"two histories of the cluster answer: {places}. The client uses history {new.own}, because"
                " a restore or recovery has replaced the other. Stop the other's nodes, since they may still"
                " take appends"
            )
        elif new.own != self.own and new.own in self.seen:
            return new, f"history {self.own} no longer answers, so the client switches to {places}"
        else:
            return new, ""
        others = present - {new.own}
        return replace(new, warned=new.warned | {others}), "" if others in new.warned else warning

    def refusal(self, history: str) -> str:
        """Says why a node of another history is not used."""
        text = f"it has history {history}, and the client uses history {self.own}"
        if not self.is_replaced(history):
            return text
        return (
            f"{text}; a restore or recovery has replaced the node's history."
            " Start the restored nodes, or restart the client to go back"
        )


def _describe(shown: Mapping[str, str]) -> str:
    return "; ".join(
        f"history {history} at {', '.join(url for url in shown if shown[url] == history)}"
        for history in dict.fromkeys(shown.values())
    )
