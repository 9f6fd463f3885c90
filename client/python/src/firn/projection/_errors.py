"""Why a runner stops."""

from .._points import Position, Revision


class ProjectionError(Exception):
    """The runner has stopped. The tables still match their checkpoint."""


class SupersededError(ProjectionError):
    """A higher version has replaced this one."""


class UnhandledError(ProjectionError):
    """Events in the tables were erased or deleted, and the projection has no handler for that."""


class HandlerError(ProjectionError):
    """A handler failed in every attempt. `__cause__` is its last error.

    For an erasure or a change of a stream, `type` is "erasure", "delete" and so on, and `revision` is None.
    """

    stream: str
    type: str
    position: Position
    revision: Revision | None
    attempts: int


class Moved(Exception):
    """Another runner has changed the row that this one had read."""
