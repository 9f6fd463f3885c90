"""The SQL views through which readers see the table set that serves."""

from collections.abc import Sequence
from typing import Any

from . import _statements as sql
from ._transaction import Transaction, sqlstate

_OTHER_COLUMNS = "42P16"  # the view cannot be replaced, because its columns would change
_FORMER = "firn_former_view"


async def show(tx: Transaction[Any], former: Sequence[str], tables: Sequence[str], number: int) -> None:
    """Creates the views of a set's tables, in place of the former ones."""
    for view in former:
        if not tx.postgres or view not in tables:
            await tx.execute(f'DROP VIEW IF EXISTS "{view}"')
    for view in tables:
        definition = f'VIEW "{view}" AS SELECT * FROM {view}_{number}'
        if tx.postgres and view in former:
            await _replace(tx, view, definition)
        else:
            await tx.execute(f"CREATE {definition}")


async def _replace(tx: Transaction[Any], view: str, definition: str) -> None:
    """A view that is replaced keeps its privileges. One whose columns change gets a copy of them."""
    await tx.execute("SAVEPOINT firn_view")
    try:
        await tx.execute(f"CREATE OR REPLACE {definition}")
    except Exception as error:
        if sqlstate(error) != _OTHER_COLUMNS:
            raise
    else:
        return
    await tx.execute("ROLLBACK TO SAVEPOINT firn_view")
    await tx.execute(f'ALTER VIEW "{view}" RENAME TO {_FORMER}')
    await tx.execute(f"CREATE {definition}")
    for (grant,) in (await tx.execute(sql.SELECT_GRANTS, _FORMER, f'"{view}"')).rows:
        await tx.execute(grant)
    await tx.execute(f"DROP VIEW {_FORMER}")
