"""A fold that is declared in the store."""

from collections.abc import Callable
from dataclasses import KW_ONLY, dataclass
from typing import Any, TypeForm

from ._typed import UNTYPED


@dataclass(frozen=True)
class Fold[F = Any]:
    """Takes the place of a decider: the node computes the state, by the fold declared under `name`.

    The state is read into the class `into`, or else is parsed JSON. `on_partial` is as for a decider.
    """

    name: str
    _: KW_ONLY
    into: TypeForm[F] = UNTYPED
    on_partial: Callable[[F], F] | None = None

    def __post_init__(self) -> None:
        if not self.name:  # the node would choose a fold
            raise ValueError("the fold's name is empty; pass the name of a declared fold")
