"""Cleans the rooms that guests have left, until Ctrl-C. FIRN_URL names the cluster."""

from firn import Delivery, Firn, NewEvent, Query

db = Firn()


def clean(delivery: Delivery) -> None:
    left = delivery.event  # it may come twice, so its id is the command's
    cleaned = NewEvent(left.stream, "RoomCleaned", {"status": "free"}, tags=[left.stream])
    db.append(cleaned, command_id=left.id)
    print("cleaned", left.stream, flush=True)


db.declare_group("cleaning", category="room", query=Query(types="RoomLeft"))
db.work("cleaning", clean)
