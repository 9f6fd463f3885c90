"""Verifies what firn proof writes, through an erasure, a purge, a restore and a forgery.

It follows docs/internals/formats/proof.md and C2SP's specifications, not the Go code, so it also tests
that page. FIRN_PERMITS may name real events; otherwise they are made up.
"""

import base64
import contextlib
import dataclasses
import datetime
import hashlib
import io
import json
import os
import random
import re
import shutil
import socket
import subprocess
import sys
import time
import uuid
import zlib
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PublicKey
from pymerkle import InmemoryTree  # type: ignore[import-untyped]

Row = dict[str, Any]
AUDIT = Path("audit")
HISTORY, EVENT, UNSEEN, REPLACEMENT = 1, 3, 4, 5
RECEIPT = "Confirmation of receipt"  # the first event of a permit
EPOCH = datetime.datetime(1970, 1, 1, tzinfo=datetime.UTC)


def same(what: str, got: object, want: object) -> None:
    if got != want:
        sys.exit(f"{what}:\ngot  {got!r:.2000}\nwant {want!r:.2000}")


def sha256(data: bytes) -> bytes:
    return hashlib.sha256(data).digest()


# The encoding of an event.


def number(n: int) -> bytes:
    return bytes([n]) if n < 0x80 else bytes([n & 0x7F | 0x80]) + number(n >> 7)


def read_number(source: io.BytesIO) -> int:
    byte = source.read(1)[0]
    return byte if byte < 0x80 else byte & 0x7F | read_number(source) << 7


def text(value: str | bytes) -> bytes:
    data = value.encode() if isinstance(value, str) else value
    return number(len(data)) + data


def moment(iso: str) -> bytes:
    micros = (datetime.datetime.fromisoformat(iso) - EPOCH) // datetime.timedelta(microseconds=1)
    return number(micros << 1 ^ micros >> 63)


def place(event: Row) -> bytes:
    when = moment(event["time"])
    return number(event["position"]) + when + number(event["revision"]) + text(event["stream"])


def identity(event: Row, index: int, count: int) -> bytes:
    names = text(event["type"]) + number(event["schema"]) + text(event.get("actor", ""))
    return uuid.UUID(event["id"]).bytes + names + number(index) + number(count)


def content(event: Row) -> bytes:
    flags = (1 if event.get("erased") else 0) | (2 if "occurred" in event else 0)
    occurred = moment(event["occurred"]) if "occurred" in event else b""
    texts = [event.get("content_type", "application/json"), event["data"], event["metadata"]]
    texts += [event.get("correlation_id", ""), event.get("causation_id", "")]
    tags = event.get("tags", [])
    return b"".join([bytes([flags]), occurred, *map(text, texts), number(len(tags)), *map(text, tags)])


def commitment(salt: bytes, event: Row) -> bytes:
    return sha256(salt + sha256(content(event)))


# The directory.


@dataclasses.dataclass
class Leaf:
    """An entry of the kind event or replacement."""

    index: int
    place: bytes
    identity_hash: bytes
    commitment: bytes


def open_checkpoint(note: str) -> tuple[int, bytes]:
    """Verifies the signature, and returns the tree's size and root hash."""
    name, key_id, encoded_key = (AUDIT / "key.pub").read_text().removesuffix("\n").split("+", 2)
    key = base64.b64decode(encoded_key)
    same("the key's type and id", (key[0], key_id), (1, sha256(f"{name}\n".encode() + key)[:4].hex()))
    body, signature_line = note.split("\n\n")
    origin, size, root = body.split("\n")
    dash, signer, encoded_signature = signature_line.removesuffix("\n").split(" ")
    signature = base64.b64decode(encoded_signature)
    same("the signer", (dash, origin, signer, signature[:4].hex()), ("—", name, name, key_id))
    Ed25519PublicKey.from_public_bytes(key[1:]).verify(signature[4:], f"{body}\n".encode())
    return int(size), base64.b64decode(root)


def read_tiles(level: int | str, width: int) -> bytes:
    """The tiles of a level with so many hashes or entries, joined. There are fewer than 1,000."""
    names = [f"{n:03}" for n in range(width // 256)]
    if width % 256:
        names.append(f"{width // 256:03}.p/{width % 256}")
    return b"".join((AUDIT / "tile" / str(level) / name).read_bytes() for name in names)


def merkle_tree(entries: list[bytes]) -> Any:
    tree = InmemoryTree(algorithm="sha256", disable_security=False)  # "security" is RFC 6962's prefixes
    tree.append_entries(entries)
    return tree


def verify_tree() -> list[bytes]:
    """Compares the checkpoint and the hash tiles with the entries, and returns these."""
    size, root = open_checkpoint((AUDIT / "checkpoint").read_text(encoding="utf-8"))
    bundles, entries = io.BytesIO(read_tiles("entries", size)), []
    while length := bundles.read(2):
        entries.append(bundles.read(int.from_bytes(length, "big")))
    same("the number of entries", len(entries), size)
    same("pymerkle's root", merkle_tree(entries).get_root(), root)
    same("the tree has exactly two levels of tiles", 256 < size < 256**2, True)
    for level, span in enumerate([1, 256]):
        roots = [merkle_tree(entries[n * span : (n + 1) * span]).get_root() for n in range(size // span)]
        same(f"the tiles of level {level}", read_tiles(level, size // span), b"".join(roots))
    return entries


def newest_leaves(entries: list[bytes]) -> dict[int, Leaf]:
    """By position. It also checks that events and unseen entries leave no gap."""
    leaves, covered = {}, 0
    for index, entry in enumerate(entries):
        kind, body = entry[0], io.BytesIO(entry[1:])
        through = read_number(body)  # of an event, that is its position
        if kind in (EVENT, UNSEEN):
            first = through if kind == EVENT else read_number(body)
            same(f"the first position of entry {index}", first, covered + 1)
            covered = through
        if kind in (EVENT, REPLACEMENT):
            sealed_place = entry[1:-64] if kind == EVENT else body.read()[:-64]
            position = read_number(io.BytesIO(sealed_place))
            leaves[position] = Leaf(index, sealed_place, entry[-64:-32], entry[-32:])
    return leaves


def read_slot(index: int) -> bytes:
    """The salt or pointer of an entry; zeros if the slot is empty."""
    with open(AUDIT / "private/salts", "rb") as salts:
        salts.seek(20 * index)
        value, checksum = salts.read(16), int.from_bytes(salts.read(4), "big")
    if any(value) or checksum:
        same(f"the checksum of slot {index}", checksum, zlib.crc32(value) ^ index)
    return value


def verify_events(events: list[Row], leaves: dict[int, Leaf]) -> dict[int, bytes]:
    """Recomputes the entries of all events of a log without gaps. Returns their identities by position."""
    identities, index, count = {}, 0, 0
    for event in events:
        leaf = leaves[event["position"]]
        if index == count:
            # Reads do not show the size of an append, so find the one that gives its first event's hash.
            sizes = (n for n in range(1, 1001) if sha256(identity(event, 0, n)) == leaf.identity_hash)
            index, count = 0, next(sizes, 0)
        identities[event["position"]] = identity(event, index, count)
        verify_leaf(leaf, event, identities[event["position"]])
        index += 1
    return identities


def verify_leaf(leaf: Leaf, event: Row, event_identity: bytes) -> None:
    same(f"the place of {event}", leaf.place, place(event))
    same(f"the identity hash of {event}", leaf.identity_hash, sha256(event_identity))
    same(f"the commitment of {event}", leaf.commitment, commitment(read_slot(leaf.index), event))


def verify_proof(event: Row, event_identity: bytes, entries: list[bytes]) -> None:
    proof = firn("proof", "event", str(AUDIT), event["stream"], str(event["revision"])).stdout
    head, note = proof.split("\n\n", 1)
    version, extra_line, index_line, *path = head.split("\n")
    same("the proof's first line", version, "c2sp.org/tlog-proof@v1")
    size, root = open_checkpoint(note)
    index = int(index_line.removeprefix("index "))
    extra = io.BytesIO(base64.b64decode(extra_line.removeprefix("extra ")))
    entry, salt = extra.read(read_number(extra)), extra.read(16)

    # pymerkle counts from 1, and begins a path with the leaf. It gives only the path's shape here.
    inclusion = merkle_tree(entries).prove_inclusion(index + 1, size)
    same("the length of the path", len(path), len(inclusion.path) - 1)
    inclusion.path = [sha256(b"\0" + entry), *map(base64.b64decode, path)]
    inclusion.verify(inclusion.path[0], root, index=index + 1, size=size)

    same("the proof's event", extra.read(), event_identity + content(event))
    ending = place(event) + sha256(event_identity) + commitment(salt, event)
    same("the end of the proof's entry", entry[-len(ending) :], ending)


# Firn.


def firn(*args: str, stdin: str = "", status: int = 0) -> subprocess.CompletedProcess[str]:
    command = ["firn", "--timeout", "2m", *args]
    done = subprocess.run(command, input=stdin, capture_output=True, encoding="utf-8")
    same(f"the status of firn {' '.join(args)}\n{done.stderr}{done.stdout[-2000:]}", done.returncode, status)
    return done


def rows(*args: str, status: int = 0) -> list[Row]:
    return [json.loads(line) for line in firn(*args, status=status).stdout.splitlines()]


def read_log() -> list[Row]:
    """All events, with their data and metadata as bytes. Parsing these would turn 42.10 into 42.1."""
    events = []
    for line in firn("read", "--all", "--system", "--raw").stdout.splitlines():
        event, end = json.loads(line), 0
        for field in "data", "metadata":
            if event.get(field) is None:
                event[field] = base64.b64decode(event.get(f"{field}_base64", ""))
            else:
                start = line.index(f'"{field}":', end) + len(f'"{field}":')
                _, end = json.JSONDecoder().raw_decode(line, start)
                event[field] = line[start:end].encode()
        events.append(event)
    return events


def free_addresses(count: int) -> list[str]:
    with contextlib.ExitStack() as stack:
        sockets = [stack.enter_context(socket.create_server(("127.0.0.1", 0))) for _ in range(count)]
        return [f"127.0.0.1:{s.getsockname()[1]}" for s in sockets]


@contextlib.contextmanager
def cluster(*names: str) -> Iterator[None]:
    """Runs a node for each name, in the directory of that name, and points FIRN_ADDR at them."""
    addresses = free_addresses(2 * len(names))
    listens, peers = addresses[: len(names)], addresses[len(names) :]
    members = ",".join(f"{name}={peer}" for name, peer in zip(names, peers, strict=True))
    os.environ["FIRN_ADDR"] = ",".join(listens)
    with contextlib.ExitStack() as stack:
        nodes = []
        for name, listen, peer in zip(names, listens, peers, strict=True):
            flags = ["--id", name, "--dir", name, "--listen", listen, "--peer", peer, "--bootstrap", members]
            node = stack.enter_context(subprocess.Popen(["firn", "serve", "--log-level", "error", *flags]))
            stack.callback(node.kill)
            nodes.append(node)
        while subprocess.run(["firn", "read", "--all", "--limit", "1"], capture_output=True).returncode:
            same("the nodes' exit statuses", {node.poll() for node in nodes}, {None})
            time.sleep(0.1)
        yield


def made_up_events() -> Iterator[str]:
    dice = random.Random(1)
    for n in range(3000):
        event = {"specversion": "1.0", "id": str(n), "source": "check"}
        event["type"] = dice.choice([RECEIPT, "Checked", "Decided"])
        event["subject"] = f"permit-{dice.randrange(300)}"
        event["time"] = (EPOCH + datetime.timedelta(days=15000, minutes=61 * n)).isoformat()
        yield json.dumps({**event, "data": {"resource": f"Resource{dice.randrange(30)}"}})


# Between them, these have every field, and a time before 1970.
UNUSUAL_EVENTS = """\
{"type":"Full","data":{"name":"Zoë <V>","cents":42.10},"metadata":{"a":1},"schema":300,"tags":["z:1","a:2"]}
{"type":"Caused","occurred":"1960-01-01T00:00:00.5Z","correlation_id":"talk","causation_id":"cause"}
{"type":"Binary","data_base64":"AP8=","content_type":"image/png"}
"""

UPCASTER = f"""\
upcaster: staff
tags:     [{{type: {RECEIPT}, key: resource, value: /resource}}]
personal: [{{type: {RECEIPT}, subject: resource, replace: {{/resource: ""}}}}]
"""


def fill_store() -> str:
    """Returns the admin's token. Commands that do not give it run as the auditor from here on."""
    Path("made-up.ndjson").write_text("\n".join(made_up_events()))
    firn("import", os.environ.get("FIRN_PERMITS") or "made-up.ndjson", "--keep-time")
    admin = f"--token={rows('user', 'create', 'boss', '--role', 'admin')[0]['token']}"
    firn(admin, "append", "unusual-1", "--stdin", stdin=UNUSUAL_EVENTS)
    firn(admin, "upcaster", "create", "-", stdin=UPCASTER)
    os.environ["FIRN_TOKEN"] = rows(admin, "user", "create", "auditor", "--allow", "read,backup")[0]["token"]
    return admin


def directory_has(secret: bytes) -> bool:
    return any(secret in path.read_bytes() for path in AUDIT.rglob("*") if path.is_file())


def seal() -> tuple[list[Row], dict[int, bytes]]:
    """Returns the sealed events, and their identities."""
    firn("proof", "create", str(AUDIT), "--name", "permits.example/firn")
    events = read_log()  # before the seal, because nodes append to system streams at any time
    firn("proof", "seal", str(AUDIT))
    entries = verify_tree()
    identities = verify_events(events, newest_leaves(entries))
    for event in events[0], events[1234], *(e for e in events if e["stream"] == "unusual-1"):
        verify_proof(event, identities[event["position"]], entries)
    print(f"{len(events)} events: pymerkle has the same root, and each entry is as specified")
    return events, identities


def erase_and_purge(admin: str, events: list[Row], identities: dict[int, bytes]) -> None:
    receipts = [e for e in events if e["type"] == RECEIPT]
    erased = [e for e in receipts if json.loads(e["data"])["resource"] == "Resource26"]
    stream = next(e["stream"] for e in receipts if e["stream"] not in {x["stream"] for x in erased})
    removed = [e for e in events if e["stream"] == stream]
    old_leaves = newest_leaves(verify_tree())
    # verify_events has shown that each of these salts confirms its event's content.
    salts = [read_slot(old_leaves[e["position"]].index) for e in erased + removed]
    same("the salts are found", {directory_has(salt) for salt in salts}, {True})
    old_checkpoint = Path(shutil.copy(AUDIT / "checkpoint", "old.checkpoint"))

    firn(admin, "erase", "--subject", "resource:Resource26", "--yes", "--purge")
    firn(admin, "delete", stream)
    firn(admin, "scavenge", "--purge")
    *findings, summary = rows("proof", "check", str(AUDIT), "--since", str(old_checkpoint))
    same("the counts", (summary["erased"], summary["removed"]), (len(erased), len(removed)))
    listed = {(row["verdict"], row["stream"], row["actor"]) for row in findings}
    want = {("erased", e["stream"], "boss") for e in erased} | {("removed", stream, "boss")}
    same("the findings", listed, want)
    same("the salts that remain", [salt for salt in salts if directory_has(salt)], [])

    entries = verify_tree()
    old_size, old_root = open_checkpoint(old_checkpoint.read_text(encoding="utf-8"))
    same("pymerkle's root at the old size", merkle_tree(entries).get_root(old_size), old_root)
    leaves, log = newest_leaves(entries), {e["position"]: e for e in read_log()}
    for position in (e["position"] for e in erased):
        pointer = bytes(8) + leaves[position].index.to_bytes(8, "big")
        same("the slot of an erased event", read_slot(old_leaves[position].index), pointer)
        verify_leaf(leaves[position], log[position], identities[position])
    first = erased[0]["position"]
    verify_proof(log[first], identities[first], entries)
    print(f"{len(erased)} events erased and {len(removed)} purged: listed, and their salts are gone")


def continue_after_restore(admin: str, history: str) -> None:
    old_entries = verify_tree()
    firn(admin, "append", "permit-late", "--type", "Late")
    firn("proof", "check", str(AUDIT))
    refusal = firn("proof", "seal", str(AUDIT), status=1).stderr
    same(f"the new history is in {refusal}", history in refusal, True)
    same("the entries after the refusal", verify_tree(), old_entries)

    firn("proof", "seal", str(AUDIT), "--history", history)
    entries = verify_tree()
    same("the old entries", entries[: len(old_entries)], old_entries)
    through = number(max(newest_leaves(old_entries)))
    same("the next entry", entries[len(old_entries)], bytes([HISTORY]) + through + uuid.UUID(history).bytes)
    verify_events([e for e in read_log() if e["stream"] == "permit-late"], newest_leaves(entries))
    firn("proof", "check", str(AUDIT), "--since", "old.checkpoint")
    print("restored: the check passes, and the tree continues")


def forge(exported: str, directory: str) -> None:
    lines = exported.splitlines()
    victim = json.loads(lines[1234])
    lines[1234] = lines[1234].replace('"resource":"', '"resource":"not ')
    # An import keeps these attributes in the metadata, which would give every event away.
    forgery = re.sub(r'"firn(revision|position)":\d+,', "", "\n".join(lines))
    Path("forgery.ndjson").write_text(forgery, encoding="utf-8")
    firn("import", "forgery.ndjson", "--keep-time")
    firn("verify")
    *findings, _ = rows("proof", "check", directory, status=7)
    # An export has no system streams, so their events differ too.
    named = [row for row in findings if (row["stream"] or "").startswith("permit-")]
    got = [(row["verdict"], row["stream"], row["first_revision"], row["events"]) for row in named]
    same("the permits that are named", got, [("changed", victim["subject"], victim["firnrevision"], 1)])
    print("forged: firn verify passes, and firn proof check names the event")


def main() -> None:
    os.environ.pop("FIRN_TOKEN", None)
    with cluster("n1", "n2", "n3"):
        admin = fill_store()
        events, identities = seal()
        exported = firn("export", "--category", "permit").stdout
        shutil.copytree(AUDIT, "audit-at-export")
        erase_and_purge(admin, events, identities)
        firn("backup", "create", "backup")
    history = rows("restore", "backup", "--to", "restored")[0]["history"]
    with cluster("restored"):
        continue_after_restore(admin, history)
    del os.environ["FIRN_TOKEN"]
    with cluster("forged"):
        forge(exported, "audit-at-export")


main()
