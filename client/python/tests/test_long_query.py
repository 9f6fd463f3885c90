"""A query that does not fit in a URL goes in the body."""

from functools import reduce
from operator import or_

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
