"""The HTTP API. It calls Firn with each caller's own token, so Firn keeps the tenants apart."""

import re
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from dataclasses import dataclass
from datetime import datetime
from decimal import Decimal
from typing import Annotated
from uuid import UUID

import rules
from events import Order, PaymentReceived
from fastapi import Depends, FastAPI, HTTPException, Query, Request, Response
from fastapi.exceptions import RequestValidationError
from fastapi.responses import JSONResponse
from fastapi.security import HTTPBasic, HTTPBasicCredentials
from pydantic import BaseModel

import firn
from firn.fastapi import ExactRoute


@asynccontextmanager
async def lifespan(app: FastAPI) -> AsyncIterator[None]:
    async with firn.AsyncFirn() as app.state.db:
        yield


app = FastAPI(title="Invoicing", lifespan=lifespan)
app.router.route_class = ExactRoute  # the numbers of a request keep their digits


@dataclass
class Tenant:
    name: str
    db: firn.AsyncFirn


async def tenant(request: Request, login: Annotated[HTTPBasicCredentials, Depends(HTTPBasic())]) -> Tenant:
    if not re.fullmatch("[a-z0-9]{1,32}", login.username):  # a hyphen ends it in the names of streams
        raise HTTPException(401, "a tenant's name has only lowercase letters and digits")
    return Tenant(login.username, request.app.state.db.with_token(login.password))


Caller = Annotated[Tenant, Depends(tenant)]


class Invoice(BaseModel):
    id: UUID
    number: int
    customer: str
    due: datetime
    total: Decimal
    owed: Decimal
    reminders: int


class Page(BaseModel):
    invoices: list[Invoice]
    next: int | None  # `after` for the next page


class Sales(BaseModel):
    article: str
    quantity: int
    amount: Decimal


@app.put("/invoices/{id}")
async def issue_invoice(caller: Caller, id: UUID, order: Order) -> Invoice:
    """The caller chooses the id, so that it can repeat the request."""
    stream = rules.invoice_stream(caller.name, id)
    await caller.db.decide(
        rules.numbers_stream(caller.name),
        rules.LAST_NUMBER,
        lambda last_number: rules.issue(last_number, caller.name, id, order),
        last=True,
        command_id=stream,
        command_input=order,
    )
    return await get_invoice(caller, id)


@app.post("/invoices/{id}/payments")
async def report_payment(caller: Caller, id: UUID, payment: PaymentReceived) -> Invoice:
    """The event is the request's body. Its reference makes the request safe to repeat."""
    stream = rules.invoice_stream(caller.name, id)
    await caller.db.decide(stream, rules.INVOICE, lambda invoice: rules.pay(invoice, stream, payment))
    return await get_invoice(caller, id)


@app.get("/invoices/{id}")
async def get_invoice(caller: Caller, id: UUID) -> Invoice:
    stream = rules.invoice_stream(caller.name, id)
    rows = await caller.db.sql("SELECT * FROM invoices WHERE _key = ?", [stream], fail_on_warning=True)
    if not rows:
        raise rules.NoSuchInvoice("there is no such invoice")
    return Invoice(**rows[0])


@app.get("/invoices")
async def list_invoices(
    caller: Caller,
    search: Annotated[str, Query(max_length=200)] = "",
    after: Annotated[int, Query(ge=0, lt=2**63)] = 0,
    limit: Annotated[int, Query(ge=1, le=100)] = 20,
) -> Page:
    rows = await caller.db.sql(
        "SELECT * FROM invoices WHERE matches(customer, ?) AND number > ? ORDER BY number LIMIT ?",
        [search, after, limit + 1],
        fail_on_warning=True,
    )
    invoices = [Invoice(**row) for row in rows[:limit]]
    return Page(invoices=invoices, next=invoices[-1].number if len(rows) > limit else None)


@app.get("/sales")
async def sales_by_article(caller: Caller) -> list[Sales]:
    rows = await caller.db.sql(
        "SELECT article, sum(quantity) AS quantity, sum(amount) AS amount FROM lines GROUP BY 1 ORDER BY 1",
        fail_on_warning=True,
    )
    return [Sales(**row) for row in rows]


STATUS = {
    firn.UnauthenticatedError: 401,
    firn.ForbiddenError: 403,
    rules.NoSuchInvoice: 404,
    rules.Refused: 409,
    firn.IdReusedError: 409,  # the id is that of another order, or of a deleted or erased invoice
    firn.DeletedError: 410,
    firn.DeletedSinceError: 410,
    firn.TombstonedError: 410,
    firn.InvalidError: 422,  # by a rule of the schema that a model does not check
    # Each request is safe to repeat.
    firn.ConflictError: 503,  # too many callers at once
    firn.UnavailableError: 503,
    firn.UnknownError: 503,
}


async def refuse(_: Request, error: Exception) -> Response:
    return JSONResponse({"detail": str(error)}, STATUS[type(error)])


for kind in STATUS:
    app.add_exception_handler(kind, refuse)


@app.exception_handler(RequestValidationError)
async def refuse_input(_: Request, error: RequestValidationError) -> Response:
    """FastAPI's own answer repeats the input, and fails if that is broken Unicode."""
    problems = [{key: problem[key] for key in ("loc", "msg", "type")} for problem in error.errors()]
    return JSONResponse({"detail": problems}, 422)
