"""Lets FastAPI read the numbers of a request with all their digits."""

from collections.abc import Callable, Coroutine
from typing import Any

from fastapi import Request, Response
from fastapi.routing import APIRoute

from ._json import loads_request

__all__ = ["ExactRoute"]


class _ExactRequest(Request):
    async def json(self) -> Any:
        return loads_request(await self.body())


class ExactRoute(APIRoute):
    """Reads each fraction as a Decimal. Set `app.router.route_class = ExactRoute` before the first route."""

    def get_route_handler(self) -> Callable[[Request], Coroutine[Any, Any, Response]]:
        handle = super().get_route_handler()

        async def handle_exactly(request: Request) -> Response:
            return await handle(_ExactRequest(request.scope, request.receive))

        return handle_exactly
