"""Calls a provider for each event of the group charges: worker.py URL."""

import sys
from urllib.request import Request, urlopen

import firn


def charge(delivery: firn.Delivery) -> None:
    headers = {"Idempotency-Key": str(delivery.event.id), "Firn-Attempt": str(delivery.attempt)}
    urlopen(Request(sys.argv[1], b"", headers)).close()


with firn.Firn() as db:
    db.work("charges", charge)
