"""Ids that depend only on a command, as firn.DeriveID and firn.NameID make them in Go."""

import re
from hashlib import sha256
from uuid import UUID, uuid4, uuid5

_CANONICAL = re.compile(r"[0-9a-fA-F]{8}(-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}")


def command_uuid(command_id: str | UUID | None) -> UUID:
    """Returns the UUID of a command id, or a random one for None."""
    if command_id is None:
        return uuid4()
    if isinstance(command_id, UUID):
        return command_id
    if not command_id:
        raise ValueError("the command id is empty; pass a unique id, or None")
    return UUID(command_id) if _CANONICAL.fullmatch(command_id) else uuid5(UUID(int=0), command_id)


def derive_id(command_id: str | UUID, n: int) -> UUID:
    """Returns the id of a command's n-th event, from 0."""
    digest = bytearray(sha256(command_uuid(command_id).bytes + n.to_bytes(8, "big")).digest()[:16])
    digest[6] = digest[6] & 0x0F | 0x80
    digest[8] = digest[8] & 0x3F | 0x80
    return UUID(bytes=bytes(digest))


def schedule_id(command: UUID, action: int, key: str) -> UUID:
    return uuid5(command, f"{action}\0{key}")
