"""The SQL views through which readers see the table set that serves."""

from collections.abc import Sequence
from typing import Any

from . import _statements as sql
from ._errors import ProjectionError
from ._transaction import Transaction, pg8000_field, sqlstate

_REFUSED = "FIRN1"  # a block refuses to drop a protection; only an operator can end that


async def show(tx: Transaction[Any], former: Sequence[str], tables: Sequence[str], number: int) -> None:
    """Creates the views of a set's tables, in place of the former ones."""
    for view in former:
        if not tx.postgres or view not in tables:
            await tx.execute(f'DROP VIEW IF EXISTS "{view}"')
    for view in tables:
        if tx.postgres and view in former:
            await _run(tx, sql.REPLACE_VIEW.replace("{view}", view), tables, number)
        else:
            await tx.execute(f'CREATE VIEW "{view}" AS SELECT * FROM {view}_{number}')
    await obey_policies(tx, tables, number, switches=True)


async def restrict_tables(
    tx: Transaction[Any], tables: Sequence[str], number: int, *, switches: bool
) -> None:
    await _run(tx, sql.RESTRICT_TABLES.replace("{switches}", str(switches)), tables, number)


async def check_policies(tx: Transaction[Any], names: Sequence[str]) -> None:
    await _run(tx, sql.CHECK_POLICIES, names, 0)


async def obey_policies(tx: Transaction[Any], tables: Sequence[str], number: int, *, switches: bool) -> None:
    await _run(tx, sql.OBEY_POLICIES.replace("{switches}", str(switches)), tables, number)


async def _run(tx: Transaction[Any], block: str, tables: Sequence[str], number: int) -> None:
    """Runs a block, if the database is PostgreSQL. Names of tables need no escaping."""
    if not tx.postgres:
        return
    try:
        await tx.execute(block.replace("{tables}", " ".join(tables)).replace("{number}", str(number)))
    except Exception as error:
        if sqlstate(error) != _REFUSED:
            raise
        message = pg8000_field(error, "M") or str(getattr(error, "orig", error))
        raise ProjectionError(message.partition("\nCONTEXT:")[0]) from error
