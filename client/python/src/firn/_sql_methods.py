"""The types of `sql` and `watch` on a client.

With one generic signature, mypy would refuse `asyncio.to_thread(db.sql, "SELECT 1")`.
"""

from collections.abc import AsyncGenerator, Coroutine, Generator
from typing import Any, Protocol, TypedDict, overload

from typing_extensions import TypeForm, Unpack

from ._points import HasPosition, Point, Position
from ._rows import R, Rows
from ._sql import Args, Statement
from ._stop import Stop


class _Options(TypedDict, total=False):
    strict: bool
    fail_on_warning: bool


class _SqlOptions(_Options, total=False):
    at: Point | None
    wait_for: Position | HasPosition | None
    local: bool


class _WatchOptions(_Options, total=False):
    stop: Stop | None


class Sql(Protocol):
    @overload
    def __call__(self, statement: str, args: Args = (), **options: Unpack[_SqlOptions]) -> Rows: ...
    @overload
    def __call__(
        self,
        statement: str | Statement[R],
        args: Args = (),
        *,
        into: TypeForm[R] = ...,
        **options: Unpack[_SqlOptions],
    ) -> Rows[R]: ...


class AsyncSql(Protocol):
    @overload
    def __call__(
        self, statement: str, args: Args = (), **options: Unpack[_SqlOptions]
    ) -> Coroutine[Any, Any, Rows]: ...
    @overload
    def __call__(
        self,
        statement: str | Statement[R],
        args: Args = (),
        *,
        into: TypeForm[R] = ...,
        **options: Unpack[_SqlOptions],
    ) -> Coroutine[Any, Any, Rows[R]]: ...


class Watch(Protocol):
    @overload
    def __call__(
        self, statement: str, args: Args = (), **options: Unpack[_WatchOptions]
    ) -> Generator[Rows, None, None]: ...
    @overload
    def __call__(
        self,
        statement: str | Statement[R],
        args: Args = (),
        *,
        into: TypeForm[R] = ...,
        **options: Unpack[_WatchOptions],
    ) -> Generator[Rows[R], None, None]: ...


class AsyncWatch(Protocol):
    @overload
    def __call__(
        self, statement: str, args: Args = (), **options: Unpack[_WatchOptions]
    ) -> AsyncGenerator[Rows, None]: ...
    @overload
    def __call__(
        self,
        statement: str | Statement[R],
        args: Args = (),
        *,
        into: TypeForm[R] = ...,
        **options: Unpack[_WatchOptions],
    ) -> AsyncGenerator[Rows[R], None]: ...
