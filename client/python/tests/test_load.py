"""Events that vanish or change during a read, and events that cannot be upcast or parsed."""

import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

import httpx
import pytest
from mocks import mocked

import firn
from firn import Firn, NewEvent, Query, Revision

COUNT = firn.Decider(0, lambda n, _: n + 1)


@pytest.fixture
def network() -> Iterator[httpx.Client]:
    with httpx.Client(trust_env=False) as http:
        yield http


@pytest.mark.parametrize("change", ["truncate", "upcast"])
@pytest.mark.parametrize("by", ["stream", "query"])
def test_a_change_between_pages(db: Firn, url: str, network: httpx.Client, by: str, change: str) -> None:
    name = by + change
    stream, changed = f"{name}-1", threading.Event()
    db.append(*[NewEvent(stream, "A", {"n": 1}, tags=[name])] * 5)

    def node(request: httpx.Request) -> httpx.Response:
        if request.url.path != "/v1/events":
            return network.send(request)
        if "from" in request.url.params and not changed.is_set():
            changed.set()
            if change == "truncate":
                db.truncate(stream, before=Revision(3))
            else:
                step = {"type": "A", "from": 1, "to": 2, "jq": "{n: 10}"}
                db.declare_upcaster(name, {"upcaster": name, "category": name, "steps": [step]})
        request.url = request.url.copy_set_param("limit", 2)
        return network.send(request)

    total = firn.Decider(0, lambda n, event: n + event.data["n"])
    target = stream if by == "stream" else Query(tags=name)
    done = mocked(node, url, 30).decide(target, total, lambda n: [NewEvent(f"sum-{name}", "Sum", n)])
    assert [event.data for event in db.read(f"sum-{name}")] == [2 if change == "truncate" else 50]
    assert done.partial == (by == "stream" and change == "truncate")


def test_loads_are_bounded_by_tries(db: Firn, url: str, network: httpx.Client) -> None:
    db.append(*[NewEvent("restless-1", "A")] * 1001)
    conflicts = [httpx.Response(409, json={"kind": "conflict"}) for _ in range(3)]
    client = mocked(lambda r: conflicts.pop() if "from" in r.url.params else network.send(r), url, 30)
    with pytest.raises(firn.ConflictError, match="while it was loaded"):
        client.decide("restless-1", COUNT, lambda _: [], tries=3)
    assert not conflicts


def test_the_decision_gets_what_on_partial_returns(db: Firn) -> None:
    db.append(*[NewEvent("cut-1", "A")] * 3)
    db.truncate("cut-1", before=Revision(1))
    db.decide("cut-1", firn.Decider(0, COUNT.evolve, lambda n: -n), lambda n: [NewEvent("cut-2", "A", n)])
    assert next(db.read("cut-2")).data == -2


@pytest.mark.parametrize(("before", "backwards"), [(2, False), (4, False), (3, True)])
def test_a_read_of_a_stream_has_no_hole(db: Firn, before: int, backwards: bool) -> None:
    stream = f"hole-{before}"
    db.append(*[NewEvent(stream, "A")] * 4)
    events = db.read(stream, page_size=1, backwards=backwards)
    next(events)
    db.truncate(stream, before=Revision(before))
    with pytest.raises(firn.ConflictError, match="removed during the read"):
        next(events)


def test_json_too_deep_for_the_stack_fails_only_its_event(db: Firn) -> None:
    text = b"[" * 9000 + b"]" * 9000
    usual = threading.stack_size(512 * 1024)
    try:
        with ThreadPoolExecutor() as pool:
            pool.submit(test_json_beyond_python_fails_only_its_event, db, text).result()
    finally:
        threading.stack_size(usual)


@pytest.mark.parametrize(("strict", "want"), [(False, [0, 1]), (True, [1])])
def test_a_strict_worker_parks_json_beyond_python(db: Firn, strict: bool, want: list[int]) -> None:
    name, stop, handled = f"vast{strict}", threading.Event(), []
    db.append(NewEvent(f"{name}-1", "A", b"9" * 5000, content_type="application/json"))
    db.append(NewEvent(f"{name}-1", "Last", {}))
    db.declare_group(name, category=name, on_park="continue")

    def handler(delivery: firn.Delivery) -> None:
        handled.append(int(delivery.event.revision))
        if delivery.event.type == "Last":
            stop.set()

    db.work(name, handler, stop=stop, strict=strict)
    assert handled == want


@pytest.mark.parametrize("text", [b"9" * 5000, b"1e" + b"9" * 20], ids=["long", "huge"])
def test_json_beyond_python_fails_only_its_event(db: Firn, text: bytes) -> None:
    stream, tricky = f"odd-{len(text)}", {"data": ['\\"],{:', {}]}
    plain = NewEvent(stream, "A", tricky)
    db.append(plain, NewEvent(stream, "A", text, content_type="application/json"), plain)
    events = list(db.read(stream))
    assert [(e.data, bool(e.fault)) for e in events] == [(tricky, False), (text, True), (tricky, False)]
    items = db.follow(stream)
    assert [next(items) for _ in events] == events
    with pytest.raises(firn.ProgramError, match="cannot parse its data"):
        db.decide(stream, COUNT, lambda _: [])
    with pytest.raises(firn.TooLargeError, match="cannot parse"):
        db.sql("SELECT data FROM events WHERE stream = ?", [stream])


def test_a_failed_upcast_is_not_passed_in_silence(db: Firn, caplog: pytest.LogCaptureFixture) -> None:
    events = [NewEvent("bad-1", "A", {"n": "x"}), NewEvent("bad-2", "A", {"n": "1"})]
    db.decide("bad-1", COUNT, lambda _: events, command_id="bad")
    step = {"type": "A", "from": 1, "to": 2, "jq": "{n: (.n|tonumber)}"}
    db.declare_upcaster(
        "bad", {"upcaster": "bad", "category": "bad", "steps": [step]}, accept="events:category/bad"
    )
    assert db.decide("bad-1", COUNT, lambda _: events, command_id="bad").repeated

    with pytest.raises(firn.ProgramError):
        next(item for item in db.follow("bad-1") if isinstance(item, firn.Event))

    stop, handled = threading.Event(), []

    def handler(delivery: firn.Delivery) -> None:
        handled.append(delivery.event.stream)
        stop.set()

    db.declare_group("bad", category="bad")
    db.work("bad", handler, stop=stop)
    assert (handled, db.wait_for_group("bad")) == (["bad-2"], 1)


@pytest.mark.parametrize("backwards", [False, True])
def test_a_read_fetches_each_page_once(
    db: Firn, url: str, network: httpx.Client, name: str, backwards: bool
) -> None:
    db.append(*[NewEvent(name, "A")] * 5)
    paths: list[str] = []
    network.event_hooks["request"].append(lambda request: paths.append(request.url.path))
    events = mocked(network.send, url, 30).read(name, page_size=2, backwards=backwards)
    revisions = [next(events).revision]
    db.append(NewEvent(name, "Later"))
    assert revisions + [event.revision for event in events] == sorted(range(5), reverse=backwards)
    assert paths.count("/v1/events") == 3


def test_a_pinned_load_reads_each_page_once(db: Firn, url: str, network: httpx.Client) -> None:
    db.append(*[NewEvent("once-1", "A", tags=["once"])] * 2001)
    paths: list[str] = []
    network.event_hooks["request"].append(lambda request: paths.append(request.url.path))
    for target in ("once-1", Query(tags="once")):
        mocked(network.send, url, 30).decide(target, COUNT, lambda n: [NewEvent("once-2", "A", n)])
    assert [event.data for event in db.read("once-2")] == [2001, 2001]
    assert paths.count("/v1/events") == 6


def test_a_time_that_python_lacks_is_a_fault(db: Firn, url: str, name: str, network: httpx.Client) -> None:
    events = [
        {"stream": name, "type": "T", "occurred": f"{year}-01-01T00:00:00Z"} for year in ("0000", "2020")
    ]
    network.post(f"{url}/v1/append", json={"events": events}).raise_for_status()
    early, usual = db.read(name)
    assert early.occurred is None and "0000-01-01" in str(early.fault)
    assert usual.occurred is not None and usual.fault is None
