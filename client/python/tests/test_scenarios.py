"""Plays client/scenarios with both clients, on both transports."""

import json
import subprocess
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from copy import copy
from dataclasses import asdict, is_dataclass
from datetime import datetime, timedelta
from decimal import Decimal
from functools import reduce
from operator import or_
from pathlib import Path
from typing import Any

import pytest
from clients import MODES, client
from cluster import Cluster, until
from commands import command
from proxy import Exchange, Proxy
from scenarios_typed import TypedCalls

import firn
from firn._ids import command_uuid, schedule_id
from firn._json import parse_duration
from firn.testing import AsyncFirnServer, FirnServer, binary

FILES = sorted((Path(__file__).parents[2] / "scenarios").glob("*.json"))
assert FILES
SYNC_ONLY = ("meanwhile", "slow")  # they take ten seconds each, in code that both clients share


class Refused(Exception):
    kind = "refused"


def query(source: Any) -> Any:
    return source and reduce(or_, (firn.Query(**item) for item in source["items"]))


def timing(change: Any) -> Any:
    until = datetime.fromisoformat(change["until"]) if "until" in change else None
    series = {"start": change.get("due"), "until": until, "catch_up": change.get("catch_up")}
    if "cron" in change:
        return firn.Cron(change["cron"], change["time_zone"], **series)
    return firn.Every(parse_duration(change["every"]), **series) if "every" in change else change["due"]


def flattened(schedule: firn.Schedule) -> Any:
    rule = vars(schedule.recurrence) if schedule.recurrence else {}
    return vars(schedule) | rule | {"every": rule.get("interval"), "cron": rule.get("expression")}


def parts(source: Any) -> list[Any]:
    found: list[Any] = []
    for event in map(dict, source.get("events", ())):
        if "json" in event:
            event["data"] = firn.loads(event.pop("json"))
        times = event.pop("times", 1)
        found += [firn.NewEvent(**event)] * times
    for condition in map(dict, source.get("conditions", ())):
        match = query(condition.pop("failIfEventsMatch", None))
        found.append(firn.Unless(match, **condition) if match else firn.Check(**condition))
    for change in source.get("schedules", ()):
        if "schedule" in change:
            found.append(firn.SetSchedule(change["schedule"], timing(change), parts(change)))
        elif "reschedule" in change:
            found.append(firn.MoveSchedule(change["reschedule"], change["due"]))
        else:
            found.append(firn.CancelSchedule(change["cancel"]))
    return found


def appended(done: firn.Appended) -> Any:
    streams = {name: written.revision for name, written in done.streams.items()}
    return vars(done) | {
        "streams": streams,
        "schedules": list(done.schedules.values()),
        "doomed": list(done.doomed),
    }


def assert_matches(got: Any, want: Any) -> None:
    if is_dataclass(got) and not isinstance(got, type):
        got = asdict(got)
    if isinstance(want, dict):
        for name, value in want.items():
            assert_matches(got[name], value)
    elif isinstance(want, list):
        for pair in zip(got, want, strict=True):
            assert_matches(*pair)
    elif isinstance(got, datetime) and isinstance(want, str):
        assert got == datetime.fromisoformat(want)
    elif isinstance(got, Decimal) and isinstance(want, str):
        assert got == Decimal(want)
    elif isinstance(got, timedelta):
        assert got == parse_duration(want)
    else:
        assert got == want


class Player:
    """Has a method do_NAME for each kind of step."""

    def __init__(self, cluster: Cluster, mode: str, kept: dict[str, Any], url: str | None = None) -> None:
        self.cluster, self.mode, self.kept = cluster, mode, kept
        leader = cluster.leader()  # first, so that killing it cuts this client's connections
        urls = [url] if url else cluster.urls[leader:] + cluster.urls[:leader]
        self.db: Any = client(mode, urls)

    def close(self) -> None:
        self.db.close()

    def resolve(self, value: Any) -> Any:
        if isinstance(value, str) and value.startswith("$"):
            name, member = value[1:].split(".")
            return self.kept[name][member]
        if isinstance(value, dict):
            return {name: self.resolve(item) for name, item in value.items()}
        return value

    def play(self, step: Any) -> None:
        step = self.resolve(step)
        do = getattr(self, "do_" + step.pop("do"))
        want, error, name = step.pop("want", None), step.pop("error", None), step.pop("as", None)
        if type(step.get("at")) is int:
            step["at"] = firn.Position(step["at"])
        if "query" in step:
            step["query"] = query(step["query"])
        if error:
            with pytest.raises((firn.FirnError, Refused)) as raised:
                do(**step)
            assert_matches({field: getattr(raised.value, field) for field in error}, error)
            return
        self.kept[name] = result = do(**step)
        if want is not None:
            assert_matches(result, want)

    def do_ids(self, command: str, key: str) -> Any:
        uuid = command_uuid(command)
        ids = {name: str(schedule_id(uuid, n, key)) for n, name in enumerate(("set", "move", "cancel"), 1)}
        return {"command": str(uuid), "events": [str(firn.derive_id(command, n)) for n in (0, 1)], **ids}

    def do_append(self, command_id: str | None = None, **source: Any) -> Any:
        return appended(self.db.append(*parts(source), command_id=command_id))

    def do_read(self, **options: Any) -> Any:
        events = list(self.db.read(**options))
        return {
            "count": len(events),
            "types": [event.type for event in events],
            "streams": [event.stream for event in events],
            "json": [firn.dumps(event.data) for event in events],
            "faults": [event.fault is not None for event in events],
            "occurrences": [event.occurrence for event in events],
            "erased": [event.erased for event in events],
        }

    def do_copy(self, stream: str, to: str) -> None:
        self.db.append(*(firn.NewEvent(to, event.type, event.data) for event in self.db.read(stream)))

    def do_streams(self, **options: Any) -> Any:
        return [stream.name for stream in self.db.streams(**options)]

    def do_state(self, **options: Any) -> Any:
        return self.db.state(**options)

    def do_delete(self, stream: str) -> None:
        self.db.delete(stream)

    def do_tombstone(self, stream: str) -> None:
        self.db.tombstone(stream)

    def do_truncate(self, stream: str, before: int) -> None:
        self.db.truncate(stream, before=firn.Revision(before))

    def do_scavenge(self) -> None:
        addresses = ",".join(self.cluster.clients)
        subprocess.run([binary(), "scavenge", f"--addr={addresses}", "--timeout=60s"], check=True)

    def do_erase(self, **options: Any) -> Any:
        return asdict(self.db.erase(**options))

    def do_erasures(self, **options: Any) -> Any:
        return list(self.db.erasures(**options))

    def do_schedule(self, key: str) -> Any:
        return flattened(self.db.schedule(key))

    def do_sql(self, sql: str, wait_for: str | None = None, **options: Any) -> Any:
        return self.db.sql(sql, wait_for=wait_for and self.kept[wait_for]["position"], **options)

    def do_declare(self, kind: str, name: str, source: str, **options: Any) -> Any:
        return {"version": getattr(self.db, f"declare_{kind}")(name, source, **options)}

    def do_group(self, name: str, category: str, **settings: Any) -> None:
        durations = {key: parse_duration(text) for key, text in settings.items() if isinstance(text, str)}
        self.db.declare_group(name, category=category, **settings | durations)

    def do_decide(self, command_id: str, **source: Any) -> Any:
        meanwhile, state = list(source.get("meanwhile", ())), None

        before_append, decisions = list(source.get("before_append", ())), 0
        fold, last = source.get("fold"), source.get("last", False)

        def interfere(steps: list[Any]) -> None:
            while steps:
                with closing(Player(self.cluster, "sync", self.kept)) as other:
                    other.play(steps.pop(0))

        def evolve(count: int, event: firn.Event) -> Any:
            interfere(meanwhile)
            return event.data["n"] if last else count + 1

        def refuse(_: int) -> int:
            raise Refused

        def decision(loaded: Any) -> Any:
            nonlocal state, decisions
            interfere(meanwhile)  # if no event was folded here
            interfere(before_append)
            decisions += 1
            state = count = loaded["n"] if fold else loaded
            assert "states" not in source or count in source["states"]
            if "most" in source and count >= source["most"]:
                raise Refused
            return parts(source)

        on_partial = refuse if source.get("refuse_partial") else None
        counter = firn.Fold(fold, on_partial=on_partial) if fold else firn.Decider(0, evolve, on_partial)
        target = source.get("stream") or source["query"]
        given = firn.loads(source.get("input", "null"))
        options = {"command_input": given, "last": last, "conflicts_with": source.get("conflicts_with")}
        done = self.db.decide(target, counter, decision, command_id=command_id, **options)
        assert not meanwhile
        return appended(done) | {"state": state, "decisions": decisions}

    def do_typed(self, versions: list[int], **step: Any) -> Any:
        return TypedCalls(self.db, versions).play(**step)

    def do_burst(self, times: int, step: Any) -> Any:
        steps = [json.loads(json.dumps(step).replace("{i}", str(i))) for i in range(times)]
        with ThreadPoolExecutor(times) as threads:
            runs = [threads.submit(self.do_decide, **each) for each in steps]
        ok = [run.result() for run in runs if not isinstance(run.exception(), Refused)]
        return {"ok": len(ok), "refused": times - len(ok), "decisions": sum(done["decisions"] for done in ok)}

    def do_at_once(self, times: int, step: Any, lose_response: bool = False) -> Any:
        first_shared, shared_seen = threading.Lock(), threading.Event()

        def serve(exchange: Exchange) -> None:
            if exchange.path == "/v1/append":
                shared_seen.wait(2)  # the others gather meanwhile
            if exchange.path == "/v1/appends":
                shared_seen.set()
                if lose_response and first_shared.acquire(blocking=False):
                    exchange.fetch()
                    return
            exchange.forward()

        def append(i: int) -> Any:
            source = json.loads(json.dumps(step).replace("{i}", str(i)))
            together.wait()
            try:
                done = db.append(*parts(source), command_id=source.get("command_id"))
            except firn.FirnError as error:
                return {"i": i, "kind": error.kind}
            assert set(done.streams) == {event["stream"] for event in source["events"]}

        together = threading.Barrier(times)
        with (
            Proxy(self.cluster.urls[self.cluster.leader()], serve) as proxy,
            closing(client(self.mode, [proxy.url])) as db,
            ThreadPoolExecutor(times) as threads,
        ):
            db.head()
            errors = list(filter(None, threads.map(append, range(times))))
        assert shared_seen.is_set()
        return {"ok": times - len(errors), "errors": errors}

    def do_follow(self, count: int = 0, **options: Any) -> Any:
        seen: list[str] = []
        last = 0
        with closing(self.db.follow(**options)) as items:
            for item in items:
                if isinstance(item, firn.CaughtUp) and len(seen) >= count:
                    return {"seen": seen, "checkpoint": item.token}
                if not isinstance(item, firn.Checkpoint):
                    assert item.position > last
                    last = item.position
                    if isinstance(item, firn.Erased):
                        seen.append(f"erasure {item.subject or item.stream}")
                    else:
                        seen.append(item.type if isinstance(item, firn.Event) else item.change)

    def do_work(self, group: str, concurrency: int, count: int) -> Any:
        handled: dict[int, firn.Event] = {}
        parked: set[int] = set()
        stop = threading.Event()

        def handler(delivery: firn.Delivery) -> None:
            event, data = delivery.event, delivery.event.data or {}
            if delivery.attempt <= data.get("fail", 0):
                raise RuntimeError("as the scenario says")
            time.sleep(data.get("sleep_ms", 0) / 1000)
            if data.get("park"):
                parked.add(event.position)
            else:
                handled.setdefault(event.position, event)
            if len(handled) + len(parked) >= count:
                stop.set()
            if data.get("park"):
                raise firn.Park("as the scenario says")

        self.db.work(group, handler, concurrency=concurrency, stop=stop)
        for stream in {event.stream for event in handled.values()}:
            revisions = [event.revision for event in handled.values() if event.stream == stream]
            assert revisions == sorted(revisions)
        last = firn.Position(max(*handled, *parked, 0))
        return {"handled": len(handled), "parked": self.db.wait_for_group(group, last) if parked else 0}

    def do_deliveries(self, group: str, count: int) -> Any:
        seen: list[Any] = []
        stop = threading.Event()

        def handler(delivery: firn.Delivery) -> None:
            event = delivery.event
            seen.append(vars(delivery) | {"stream": event.stream, "type": event.type})
            if len(seen) >= count:
                stop.set()
            if "delay_ms" in event.data:
                raise firn.RetryAfter(event.data["delay_ms"] / 1000, "busy")
            if event.data.get("park") and not delivery.replay:
                raise firn.Park("broken")

        self.db.work(group, handler, stop=stop)
        return sorted(seen, key=lambda delivery: delivery["stream"])

    def do_idle(self, groups: list[str], wait_ms: int) -> Any:
        if self.mode.startswith("sync"):
            return FirnServer("", self.cluster.urls, self.db).wait_until_idle(*groups, timeout=wait_ms / 1000)
        server = AsyncFirnServer("", self.cluster.urls, self.db.db)
        return self.db.run(server.wait_until_idle(*groups, timeout=wait_ms / 1000))

    def do_outstanding(self, **options: Any) -> Any:
        start = options.pop("from", None)
        found = self.db.outstanding(start=start, **options)
        return vars(found) | {"schedules": list(map(flattened, found.schedules))}

    def do_redeliver(self, group: str, select: Any, dry_run: bool = False) -> Any:
        start = select.pop("from", None)
        return asdict(self.db.redeliver(group, start=start, dry_run=dry_run, **select))

    def do_with_token(self, token: str, steps: Any) -> None:
        other = copy(self)
        with self.db.with_token(token) as other.db:
            for step in steps:
                other.play(step)

    def do_repeat(self, times: int, step: Any) -> None:
        for i in range(times):
            self.play(json.loads(json.dumps(step).replace("{i}", str(i))))

    def do_together(self, steps: Any) -> Any:
        players = [Player(self.cluster, self.mode, self.kept) for _ in steps]
        with ThreadPoolExecutor(len(steps)) as threads:
            runs = [threads.submit(player.play, step) for player, step in zip(players, steps, strict=True)]
        for player in players:
            player.close()
        self.cluster.start()
        refused = [run for run in runs if isinstance(run.exception(), Refused)]
        reused = [run for run in runs if isinstance(run.exception(), firn.IdReusedError)]
        ok = [run.result() for run in runs if run not in refused + reused]
        return {"ok": len(ok), "refused": len(refused), "reused": len(reused)}

    def do_kill_leader(self, category: str, count: int) -> None:
        leader = self.cluster.leader()
        until(lambda: len(list(self.db.read(category=category))) >= count)
        self.cluster.kill(leader)


def create_users(url: str, rules: dict[str, str]) -> dict[str, Any]:
    admin = json.loads(command(url, "user", "create", "boss", "--role=admin"))["token"]
    return {
        name: json.loads(command(url, "user", "create", name, f"--allow={rule}", token=admin))
        for name, rule in rules.items()
    }


@pytest.fixture(scope="module", params=MODES)
def mode(request: pytest.FixtureRequest) -> str:
    return str(request.param)


@pytest.mark.filterwarnings("ignore:the schedule .* will be skipped")
@pytest.mark.parametrize("file", FILES, ids=lambda file: file.stem)
def test_scenario(cluster: Cluster, mode: str, file: Path, request: pytest.FixtureRequest) -> None:
    if mode.startswith("asyncio") and file.stem in SYNC_ONLY:
        pytest.skip("played with the blocking client")
    scenario = json.loads(file.read_text(encoding="utf-8"))
    url = request.getfixturevalue("firn_url") if "users" in scenario else None
    users = create_users(url, scenario["users"]) if url else {}
    with closing(Player(cluster, mode, users, url)) as player:
        for step in scenario["steps"]:
            print(step)
            player.play(step)
