"""Ids that depend only on a command, as firn.DeriveID and firn.NameID make them in Go."""

import os
import re
from hashlib import sha256
from uuid import UUID, SafeUUID, uuid5

_CANONICAL = re.compile(r"[0-9a-fA-F]{8}(-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}")
_VERSION_AND_VARIANT = 0xF000_C000 << 48
_RANDOM, _DERIVED = 0x4000_8000 << 48, 0x8000_8000 << 48  # versions 4 and 8

_new, _UNKNOWN = object.__new__, SafeUUID.unknown
_set_int, _set_is_safe = vars(UUID)["int"].__set__, vars(UUID)["is_safe"].__set__


def _uuid(number: int) -> UUID:
    """Does what unpickling a UUID does. The constructor's checks take three times as long."""
    uuid = _new(UUID)
    _set_int(uuid, number)
    _set_is_safe(uuid, _UNKNOWN)
    return uuid


def parse_node_uuid(text: str) -> UUID:
    return _uuid(int(text.replace("-", ""), 16))


def command_uuid(command_id: str | UUID | None) -> UUID:
    """Returns the UUID of a command id, or a random one for None."""
    if command_id is None:
        return _uuid(int.from_bytes(os.urandom(16), "big") & ~_VERSION_AND_VARIANT | _RANDOM)
    if isinstance(command_id, UUID):
        return command_id
    if not command_id:
        raise ValueError("the command id is empty; pass a unique id, or None")
    return UUID(command_id) if _CANONICAL.fullmatch(command_id) else uuid5(UUID(int=0), command_id)


def derive_id(command_id: str | UUID, n: int) -> UUID:
    """Returns the id of a command's n-th event, from 0."""
    digest = sha256(command_uuid(command_id).bytes + n.to_bytes(8, "big")).digest()
    return _uuid(int.from_bytes(digest[:16], "big") & ~_VERSION_AND_VARIANT | _DERIVED)


def schedule_id(command: UUID, action: int, key: str) -> UUID:
    return uuid5(command, f"{action}\0{key}")
