"""The package's `dumps`, which also takes what the classes of events decode to."""

from . import _json
from ._classes import is_declared
from ._encode import _plain, encode_instance
from ._misfit import Misfit


def dumps(value: object) -> str:
    """Encodes JSON as an append does: Decimal as a number, and an event's class with its stored names."""
    if is_declared(type(value)):
        return _json.dumps(encode_instance(value))
    try:
        return _json.dumps(value)  # much faster, and enough for parsed JSON
    except TypeError:
        try:
            return _json.dumps(_plain(value, ""))
        except Misfit as misfit:
            raise TypeError(str(misfit)) from None
