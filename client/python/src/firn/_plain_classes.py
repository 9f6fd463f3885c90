"""Recognises the dataclasses that only hold values. Encoding and decoding take shortcuts for them."""

from abc import ABCMeta
from dataclasses import fields
from inspect import getattr_static, isabstract
from typing import Any

from ._pydantic import is_pydantic


def is_plain(cls: Any) -> bool:
    """Reports whether making an instance does nothing but put each field into its __dict__."""
    own = vars(cls)
    if "__dataclass_fields__" not in own or is_pydantic(cls):
        return False
    code = getattr(own.get("__init__"), "__code__", None)
    if code is None or code.co_filename != "<string>":  # the class has not got it from @dataclass
        return False
    metaclass: object = type(cls)
    names = [field.name for field in fields(cls)]
    arguments = code.co_varnames[1 : code.co_argcount + code.co_kwonlyargcount]
    has_hooks = (
        metaclass not in (type, ABCMeta)
        or isabstract(cls)
        or hasattr(cls, "__post_init__")
        or cls.__new__ is not object.__new__
        or cls.__getattribute__ is not object.__getattribute__
        or not (cls.__dataclass_params__.frozen or cls.__setattr__ is object.__setattr__)
        or any(hasattr(getattr_static(cls, name, None), "__set__") for name in names)  # slots too
    )
    return not has_hooks and sorted(arguments) == sorted(names) and cls.__dictoffset__ != 0
