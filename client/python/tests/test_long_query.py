"""A query that does not fit in a URL goes in the body."""

from functools import reduce
from operator import or_

import httpx
from mocks import mocked

from firn import Event, Firn, NewEvent, Query


def long_query(items: int, tag: str) -> Query:
    types = ["Wanted", *(f"{'com.example.' * 10}{n}" for n in range(4))]
    return reduce(or_, (Query(types=types, tags=[f"{tag}:{n}"]) for n in range(items)))


def test_reads_take_the_longest_query(db: Firn, name: str) -> None:
    wanted, tags = f"{name}-1", [f"{name}:255"]
    db.append(*[NewEvent(wanted, "Wanted", tags=tags)] * 2, NewEvent(f"{name}-2", "Other", tags=tags))
    query = long_query(256, name)
    assert [event.stream for event in db.read(query=query, page_size=1)] == [wanted, wanted]
    assert [stream.name for stream in db.streams(query=query)] == [wanted]
    assert next(item for item in db.follow(query=query) if isinstance(item, Event)).stream == wanted


def test_an_earlier_release_gets_the_query_in_the_url() -> None:
    methods = []

    def answer(request: httpx.Request) -> httpx.Response:
        if request.url.path != "/v1/events":
            return httpx.Response(200, json={"id": "a", "history": "b", "nodes": []})
        methods.append(request.method)
        if request.method == "POST":
            return httpx.Response(405, json={"kind": "invalid", "detail": "POST is not answered"})
        assert "Wanted" in request.url.params["query"]
        return httpx.Response(200, json={"events": [], "more": False})

    assert list(mocked(answer).read(query=long_query(20, "k"), limit=1)) == []
    assert methods == ["POST", "GET"]
