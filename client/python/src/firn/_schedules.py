"""Looking at schedules. They are changed by parts of an append."""

from dataclasses import KW_ONLY, dataclass
from datetime import datetime

from ._effects import Emit, Iteration, Operation
from ._json import Json
from ._recurrence import Cron, Due, Every, format_due, parse_recurrence
from ._session import Session


@dataclass(frozen=True)
class Schedule:
    """`state` is pending, fired, cancelled, skipped or failed. The last two have a `reason`."""

    key: str
    state: str
    due: datetime
    streams: tuple[str, ...]
    reason: str | None
    _: KW_ONLY
    recurrence: Every | Cron | None = None  # with one, it stays pending and `due` is its next occurrence
    fired: int = 0  # the number of firings of a recurring schedule
    last_due: datetime | None = None  # the latest occurrence for which it has fired


def schedule(session: Session, key: str) -> Operation[Schedule]:
    """Returns the latest schedule with the key."""
    return parse_schedule((yield from session.get("schedule", key=key)))


def schedules(
    session: Session, *, prefix: str | None = None, state: str = "pending", due_by: Due | None = None
) -> Iteration[Schedule]:
    """Iterates over pending schedules by due time, or others in the order in which they ended."""
    params = {"prefix": prefix, "state": state, "due-by": format_due(due_by)}
    while True:
        page = yield from session.get("schedules", **params)
        for item in page["schedules"]:
            yield Emit([parse_schedule(item)])
        if not page["more"]:
            return
        params["after"] = page["next"]


def parse_schedule(item: Json) -> Schedule:
    due = datetime.fromisoformat(item["due"])
    return Schedule(
        item["key"],
        item["state"],
        due,
        tuple(item["streams"]),
        item.get("reason"),
        recurrence=parse_recurrence(item),
        fired=item.get("fired", 0),
        last_due=datetime.fromisoformat(item["last_due"]) if "last_due" in item else None,
    )
