"""Warnings about results that may be incomplete or wrong."""

import inspect
import warnings

_REMEMBERED_MAX = 1000


class FirnWarning(UserWarning):
    """A result may be incomplete, or not what was meant. `kind` is a name such as "partial_rows"."""

    def __init__(self, message: str, kind: str = "") -> None:
        super().__init__(message)
        self.kind = kind


def warn(warning: FirnWarning) -> None:
    """Attributes the warning to the first caller outside this package, where filters expect it."""
    frame, level = inspect.currentframe(), 1
    while frame is not None and frame.f_globals.get("__name__", "").startswith("firn."):
        frame, level = frame.f_back, level + 1
    # Python remembers each text that it has shown, and a count in it can grow with every event.
    shown = frame.f_globals.get("__warningregistry__", {}) if frame else {}
    if len(shown) > _REMEMBERED_MAX:
        shown.clear()
    warnings.warn(warning, stacklevel=level)
