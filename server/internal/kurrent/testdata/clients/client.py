"""Uses Firn through KurrentDB's official Python client. The argument is a connection string."""

import asyncio
import sys
import unittest
from collections.abc import Iterable
from itertools import islice
from uuid import uuid4

from kurrentdbclient import (
    AsyncKurrentDBClient,
    Checkpoint,
    KurrentDBClient,
    NewEvent,
    NewEvents,
    RecordedEvent,
    StreamState,
    exceptions,
)

URI = sys.argv.pop()


def events(names: str) -> list[NewEvent]:
    return [NewEvent(type=name, data=b'{"total": 1.10}') for name in names]


def types(recorded: Iterable[RecordedEvent]) -> str:
    return "".join(event.type for event in recorded)


class ClientTest(unittest.TestCase):
    def setUp(self) -> None:
        self.client = KurrentDBClient(URI)
        self.addCleanup(self.client.close)
        self.stream = f"order-{uuid4()}"

    def append(self, names: str, version: int | StreamState = StreamState.ANY) -> int:
        return self.client.append_to_stream(self.stream, current_version=version, events=events(names))

    def test_append_and_read(self) -> None:
        client, stream = self.client, self.stream
        self.assertEqual(client.get_current_version(stream), StreamState.NO_STREAM)
        position = self.append("AB", StreamState.NO_STREAM)
        self.assertEqual(client.get_commit_position(), position)
        self.assertRaises(exceptions.WrongCurrentVersionError, self.append, "X", 0)
        self.append("C", 1)
        self.assertEqual(client.get_stream(stream)[0].data, b'{"total": 1.10}')
        self.assertEqual(types(client.get_stream(stream, stream_position=1)), "BC")
        self.assertEqual(types(client.get_stream(stream, backwards=True, limit=2)), "CB")
        self.assertEqual(types(client.read_all(commit_position=position)), "BC")
        self.assertEqual(types(client.read_all(commit_position=position, backwards=True, limit=1)), "A")
        self.assertEqual(types(client.read_all(commit_position=position, filter_exclude=["B"])), "C")

    def test_retry_with_other_metadata(self) -> None:
        event_id = uuid4()
        for attempt in (b'{"attempt": 1}', b'{"attempt": 2}'):
            event = NewEvent(id=event_id, type="A", data=b"{}", metadata=attempt)
            self.client.append_event(self.stream, current_version=StreamState.NO_STREAM, event=event)
        self.assertEqual([e.metadata for e in self.client.get_stream(self.stream)], [b'{"attempt": 1}'])

    def test_several_streams(self) -> None:
        def append_both() -> None:
            self.client.multi_append_to_stream(
                [NewEvents(self.stream + end, events("A"), StreamState.NO_STREAM) for end in "12"]
            )

        append_both()
        self.assertRaises(exceptions.WrongCurrentVersionError, append_both)
        self.assertEqual(types(self.client.get_stream(self.stream + "2")), "A")

    def test_catch_up_subscriptions(self) -> None:
        position = self.append("A")
        self.append("B")
        with (
            self.client.subscribe_to_all(commit_position=position) as to_all,
            self.client.subscribe_to_stream(self.stream, from_end=True) as to_stream,
        ):
            self.append("C")
            self.assertEqual(types(islice(to_all, 2)), "BC")
            self.assertEqual(next(to_stream).type, "C")
        with self.client.subscribe_to_all(filter_include=["Rare"], include_checkpoints=True) as rare:
            self.assertIsInstance(next(rare), Checkpoint)

    def test_persistent_subscription(self) -> None:
        client, group = self.client, str(uuid4())
        client.create_subscription_to_all(group, from_end=True, filter_exclude=["X"], max_subscriber_count=1)
        self.append("AXB")
        with client.read_subscription_to_all(group, event_buffer_size=1) as subscription:
            self.assertRaises(exceptions.MaximumSubscriptionsReachedError, client.read_subscription_to_all, group)
            subscription.nack(first := next(subscription), action="park")
            subscription.ack(second := next(subscription))
            self.assertEqual(client.get_subscription_info(group).parked_message_count, 1)
            parked = client.get_stream(f"$persistentsubscription-$all::{group}-parked", resolve_links=True)
            self.assertEqual(types(parked), "A")
            client.replay_parked_events(group)
            self.assertEqual(types([first, second, next(subscription)]), "ABA")
        client.update_subscription_to_all(group, max_retry_count=3)
        self.assertEqual([s.max_retry_count for s in client.list_subscriptions() if s.group_name == group], [3])
        client.delete_subscription(group)
        self.assertRaises(exceptions.NotFoundError, client.get_subscription_info, group)

    def test_metadata_delete_and_tombstone(self) -> None:
        client, stream = self.client, self.stream
        self.append("ABC")
        client.set_stream_metadata(stream, metadata={"$maxCount": 2, "owner": "ada"})
        self.assertEqual(client.get_stream_metadata(stream), ({"$maxCount": 2, "owner": "ada"}, 0))
        self.assertEqual(types(client.get_stream(stream)), "BC")
        self.assertRaises(exceptions.WrongCurrentVersionError, client.delete_stream, stream, current_version=0)
        client.delete_stream(stream, current_version=2)
        self.assertRaises(exceptions.NotFoundError, client.get_stream, stream)
        self.append("D", 2)
        client.tombstone_stream(stream, current_version=3)
        self.assertRaises(exceptions.StreamIsDeletedError, client.get_stream, stream)
        self.assertRaises(exceptions.StreamIsDeletedError, self.append, "E")

    def test_outdated_metadata_deletes_nothing(self) -> None:
        client, stream = self.client, self.stream
        self.append("A")
        client.delete_stream(stream, current_version=0)
        metadata, version = client.get_stream_metadata(stream)
        self.append("B")
        with self.assertRaises(exceptions.WrongCurrentVersionError):
            client.set_stream_metadata(stream, metadata=metadata, current_version=version)
        self.assertEqual(types(client.get_stream(stream)), "B")

    def test_indexes(self) -> None:
        position = self.append("A")
        self.append("B")
        self.assertEqual(types(self.client.read_index("$idx-ce-order", commit_position=position)), "AB")
        with self.client.subscribe_to_index("$idx-et-B", commit_position=position) as subscription:
            self.assertEqual(next(subscription).type, "B")
        with self.assertRaisesRegex(exceptions.GrpcError, "has no index"):
            list(self.client.read_index("$idx-user-large"))

    def test_gossip_and_projections(self) -> None:
        self.assertEqual([m.state for m in self.client.read_gossip()].count("NODE_STATE_LEADER"), 1)
        self.assertEqual(self.client.get_projection_statistics("$by_event_type").status, "Running")

    def test_asyncio(self) -> None:
        async def round_trip() -> str:
            async with AsyncKurrentDBClient(URI) as client:
                await client.append_to_stream(self.stream, current_version=StreamState.NO_STREAM, events=events("A"))
                return types(await client.get_stream(self.stream))

        self.assertEqual(asyncio.run(round_trip()), "A")


unittest.main()
