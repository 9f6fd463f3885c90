import subprocess
import threading
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager
from pathlib import Path

import pytest
from fake_provider import FakeProvider, Fault
from firn_types import (
    Credited,
    Folds,
    Groups,
    PayoutEvent,
    PayoutRequestedV1,
    PayoutTimedOutV1,
    payout_statuses,
    totals_by_status,
)
from payouts import handle, request

from firn import ConflictError, ConstraintError, Delivery, Firn, NewEvent
from firn.testing import FirnServer, Idle, binary, start_firn

EXAMPLE = Path(__file__).parent.parent
ANN, FUNDS = "account-ann", 1_000_000


@pytest.fixture
def server() -> Iterator[FirnServer]:
    with start_firn(EXAMPLE / "definitions", test_clock=True) as server:
        server.db.append(NewEvent(ANN, Credited(cents=FUNDS)))
        yield server


@contextmanager
def background(run: Callable[[threading.Event], None]) -> Iterator[None]:
    stop = threading.Event()
    with ThreadPoolExecutor() as pool:
        running = pool.submit(run, stop)
        try:
            yield
        finally:
            stop.set()
            running.result()


@contextmanager
def worker(db: Firn, provider: FakeProvider, old: bool = False) -> Iterator[list[Delivery[PayoutEvent]]]:
    """Gives the deliveries that it gets. An old worker declares only version 1."""
    deliveries: list[Delivery[PayoutEvent]] = []

    def handler(delivery: Delivery[PayoutEvent]) -> None:
        deliveries.append(delivery)
        handle(db, provider, delivery.event)

    def work(stop: threading.Event) -> None:
        if old:
            db.work(Groups.payouts, handler, events=PayoutRequestedV1 | PayoutTimedOutV1, stop=stop)
        else:
            db.work(Groups.payouts, handler, events=PayoutEvent, concurrency=4, stop=stop)

    with background(work):
        yield deliveries


def spent(db: Firn) -> int:
    return FUNDS - db.state(ANN, fold=Folds.account).state.balance


def test_a_payout_is_refunded_after_14_days(server: FirnServer) -> None:
    db, provider = server.db, FakeProvider()
    with worker(db, provider):
        provider.faults["payout-1"] = ["down"] * 5
        request(db, "payout-1", ANN, 2500)
        server.advance("13d", groups=["payouts"])
        assert server.wait_until_idle("payouts").parked == 1
        assert spent(db) == 2500
        server.advance("1d", groups=["payouts"])
        assert spent(db) == 0

    with pytest.raises(ConflictError):
        request(db, "payout-1", ANN, 2500, version=2)
    with pytest.raises(ConstraintError):
        request(db, "payout-2", ANN, FUNDS + 1)


def test_no_payout_is_both_paid_and_refunded(server: FirnServer) -> None:
    down: list[Fault] = ["down"]
    # The statuses are those after the retries, after the timeout, and after all is delivered again.
    cases: dict[str, tuple[list[Fault], list[str]]] = {
        "payout-retried": (["down", "lost"], ["paid", "paid", "paid"]),
        "payout-parked": (down * 5, ["open", "refunded", "refunded"]),
        "payout-lost": (["lost"] * 5, ["open", "paid", "paid"]),
        "payout-stuck": (["stuck"], ["open", "refunded", "refunded"]),
        "payout-late": (["late"], ["open", "paid", "paid"]),
        "payout-unreachable": (["lost", *down * 9], ["open", "open", "paid"]),
    }
    db, provider = server.db, FakeProvider()

    def check(stage: int, parked: int) -> None:
        assert server.wait_until_idle("payouts") == Idle(parked=parked)
        statuses = {row.payout: row.status for row in db.rows(payout_statuses())}
        assert statuses == {payout: want[stage] for payout, (_, want) in cases.items()}

    with worker(db, provider):
        for payout, (faults, _) in cases.items():
            provider.faults[payout] = faults
            request(db, payout, ANN, 100)
        server.advance("1d", groups=["payouts"])
        check(0, parked=3)
        server.advance("14d", groups=["payouts"])
        check(1, parked=4)
        db.redeliver("payouts", types=["PayoutRequested", "PayoutTimedOut"])
        check(2, parked=0)
    assert spent(db) == sum(provider.paid.values()) == 400


def test_a_field_is_renamed_under_load(server: FirnServer) -> None:
    db, provider = server.db, FakeProvider()
    sent, version = 0, 1

    def load(stop: threading.Event) -> None:
        nonlocal sent
        while not stop.wait(0.001):
            if sent < len(provider.paid) + 20:
                sent += 1
                request(db, f"payout-{sent}", ANN, 1, version)

    def await_new_payouts() -> None:
        payout, end = f"payout-{sent + 20}", time.monotonic() + 60
        while payout not in provider.paid:
            assert time.monotonic() < end, f"{payout} is not paid: {server.wait_until_idle('payouts')}"
            time.sleep(0.01)

    provider.faults["payout-old"] = ["stuck"]
    request(db, "payout-old", ANN, 2500)
    with ExitStack() as old_worker, ExitStack() as new_worker:
        with background(load):
            earlier = old_worker.enter_context(worker(db, provider, old=True))
            await_new_payouts()

            # Step 1: workers that declare both versions replace the old ones.
            later = new_worker.enter_context(worker(db, provider))
            old_worker.close()
            await_new_payouts()

            # Step 2. The environment may have the settings of another store.
            subprocess.run([binary(), "apply", EXAMPLE / "rename", "--addr", server.addr], env={}, check=True)
            await_new_payouts()

            # Step 3.
            version = 2
            await_new_payouts()
        server.advance("14d", groups=["payouts"])
        assert server.wait_until_idle("payouts") == Idle()

    assert {delivery.attempt for delivery in earlier + later} == {1}
    assert (later[-1].event.type, later[-1].event.schema) == ("PayoutTimedOut", 2)
    assert next(db.read(f"payout-{sent}", raw=True)).schema == 2
    assert spent(db) == sum(provider.paid.values()) == sent
    totals = {row.status: row.cents for row in db.rows(totals_by_status())}
    assert totals == {"paid": sent, "refunded": 2500}
