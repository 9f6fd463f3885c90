"""Erasing personal data, and the record of it."""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime
from uuid import UUID

from ._effects import Emit, Iteration, Operation
from ._ids import command_uuid
from ._json import Json, present
from ._points import Position
from ._session import Call, Session
from .errors import FirnError, UnknownError


@dataclass(frozen=True)
class ErasureType:
    """Counts the events of one stored type. `fields` were replaced in any of them."""

    type: str
    events: int
    fields: tuple[str, ...]


@dataclass(frozen=True)
class ErasureFinding:
    """A sign that personal data of a subject is left. It has no values."""

    kind: str  # such as "unmatched_path" or "value_remains"; later releases may add kinds
    type: str | None  # as stored
    path: str | None
    detail: str | None
    events: int
    positions: tuple[Position, ...]  # of the first 10 events


@dataclass(frozen=True)
class ErasureGroup:
    """Counts the events that an erasure would change before a consumer group has handled them."""

    group: str | None  # None if you may not see it
    events: int
    parked: int  # of these


@dataclass(frozen=True)
class Erasure:
    """The record of an erasure, or what a dry run would change."""

    id: UUID | None  # None in a dry run
    stream: str | None
    subject: str | None
    actor: str | None
    requested: datetime | None
    finished: datetime | None
    through: Position  # later events are not erased
    events: int
    schedules: int
    types: tuple[ErasureType, ...]
    unruled: tuple[ErasureType, ...]  # the subject's events that stay, because no rule fits them
    needs_force: tuple[str, ...]  # streams whose snapshots cover hidden events; only in a dry run
    repeated: bool
    purged: bool  # every node has cleaned its files
    nodes: dict[str, datetime | None]  # when each has confirmed that
    backups_until: datetime | None  # when the last continuous backup with the values expires
    other_histories: tuple[UUID, ...]  # in the bucket; they may hold the values, and never expire
    unattributed: tuple[str, ...] = ()  # streams whose snapshots stay, though they may hold values
    prefix: str | None = None
    findings: tuple[ErasureFinding, ...] = ()
    checked: bool = False  # the node has looked for findings; earlier releases did not
    incomplete: bool = False  # personal data remains, and nobody has accepted that
    # Only in a dry run:
    streams: tuple[str, ...] = ()  # the first 100 that would change
    stream_count: int = 0
    shared_events: int = 0  # of other subjects or streams, which would be changed or cancelled
    unhandled: tuple[ErasureGroup, ...] = ()
    groups_checked: bool = False  # the node has counted these
    # Only for a removed tenant:
    stream_prefixes: tuple[str, ...] = ()


def erase(
    session: Session,
    *,
    stream: str | None = None,
    subject: str | None = None,
    prefix: str | None = None,
    stream_prefixes: Sequence[str] | None = None,
    dry_run: bool = False,
    purge: bool = False,
    force: bool = False,
    accept_findings: bool = False,
    command_id: str | UUID | None = None,
) -> Operation[Erasure]:
    """Erases a stream, or the personal fields in all events with a tag such as "customer:78".

    `prefix` limits a subject to the streams whose names begin with it.
    `stream_prefixes` removes a tenant: it erases all streams that begin with one of them.

    With `purge` it also waits while the nodes clean their files. The client's timeout does not end
    a node's work on it. `force` also changes other people's or tenants' data, and accepts that states
    lose hidden events which only a snapshot has.

    If personal data remains, it raises `IncompleteError`, unless you pass `accept_findings`.
    """
    if prefix == "":
        raise ValueError("prefix is empty; pass a value, or omit it to erase in all streams")
    if isinstance(stream_prefixes, str):  # each of its letters would be a prefix
        raise TypeError(f"stream_prefixes is a string; write [{stream_prefixes!r}]")
    command = command_uuid(command_id)
    body = present(stream=stream, subject=subject, prefix=prefix, id=None if dry_run else str(command))
    body |= {"dry_run": dry_run, "purge": purge, "force": force}
    if accept_findings:
        body["accept_findings"] = accept_findings
    if stream_prefixes is not None:
        body["stream_prefixes"] = list(stream_prefixes)
    try:
        return _parse(
            (yield from session.call(Call("POST", "erase", body=body, changes=not dry_run, long=True)))
        )
    except UnknownError as error:
        error.command_id = command
        raise
    except FirnError as error:
        error.erasure = _parse(error._erasure) if error._erasure else None
        raise


def erasures(session: Session, *, page_size: int = 1000) -> Iteration[Erasure]:
    """Iterates over all erasures, the oldest first."""
    after = None
    while True:
        page = yield from session.get("erasures", after=after, limit=page_size)
        for item in page["erasures"]:
            yield Emit([_parse(item)])
        if not page["more"]:
            return
        after = page["next"]


def _parse(item: Json) -> Erasure:
    def time(of: Json, name: str) -> datetime | None:
        return datetime.fromisoformat(of[name]) if name in of else None

    def types(name: str) -> tuple[ErasureType, ...]:
        return tuple(
            ErasureType(t["type"], t["events"], tuple(t.get("fields", ()))) for t in item.get(name, ())
        )

    erasure = UUID(item["id"])
    return Erasure(
        id=erasure if erasure.int else None,
        stream=item.get("stream"),
        subject=item.get("subject"),
        actor=item.get("actor"),
        requested=time(item, "requested"),
        finished=time(item, "finished"),
        through=Position(item.get("through", 0)),
        events=item["events"],
        schedules=item["schedules"],
        types=types("types"),
        unruled=types("unruled"),
        unattributed=tuple(item.get("unattributed", ())),
        needs_force=tuple(item.get("needs_force", ())),
        repeated=item.get("repeated", False),
        purged=item["purged"],
        nodes={node["id"]: time(node, "purged") for node in item.get("nodes", ())},
        backups_until=time(item, "backups_until"),
        other_histories=tuple(map(UUID, item.get("other_histories", ()))),
        prefix=item.get("prefix"),
        findings=tuple(map(_parse_finding, item.get("findings", ()))),
        checked=item.get("checked", False),
        incomplete=item.get("incomplete", False),
        streams=tuple(item.get("streams", ())),
        stream_count=item.get("stream_count", 0),
        shared_events=item.get("shared_events", 0),
        unhandled=tuple(
            ErasureGroup(g.get("group"), g["events"], g["parked"]) for g in item.get("unhandled", ())
        ),
        groups_checked=item.get("groups_checked", False),
        stream_prefixes=tuple(item.get("stream_prefixes", ())),
    )


def _parse_finding(item: Json) -> ErasureFinding:
    return ErasureFinding(
        kind=item["kind"],
        type=item.get("type"),
        path=item.get("path"),
        detail=item.get("detail"),
        events=item.get("events", 0),
        positions=tuple(map(Position, item.get("positions", ()))),
    )
