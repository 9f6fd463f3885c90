"""The front desk of a hotel. FIRN_URL names the cluster."""

from concurrent.futures import ThreadPoolExecutor
from uuid import uuid4

from firn import Decider, Firn, NewEvent, Query

States = dict[str, dict[str, str]]  # the merged data of each stream
STATES = Decider[States]({}, lambda states, e: states | {e.stream: states.get(e.stream, {}) | e.data})


def check_in(db: Firn, room: str, guest: str) -> str | None:
    """Returns the booking, or None if the room is not free or the guest has one."""
    booking = f"booking-{uuid4()}"

    def decision(states: States) -> list[NewEvent]:
        if states.get(room, {}).get("status", "free") != "free" or states.get(guest, {}).get("booking"):
            return []
        return [
            NewEvent(room, "RoomTaken", {"status": "taken"}, tags=[room]),
            NewEvent(guest, "GuestArrived", {"booking": booking}, tags=[guest]),
            NewEvent(booking, "BookingMade", {"status": "open", "room": room, "guest": guest}),
        ]

    done = db.decide(Query(tags=room) | Query(tags=guest), STATES, decision)
    return booking if done.streams else None


def check_out(db: Firn, booking: str) -> None:
    def decision(states: States) -> list[NewEvent]:
        room, guest = states[booking]["room"], states[booking]["guest"]
        return [
            NewEvent(room, "RoomLeft", {"status": "dirty"}, tags=[room]),
            NewEvent(guest, "GuestLeft", {"booking": None}, tags=[guest]),
            NewEvent(booking, "BookingEnded", {"status": "ended"}),
        ]

    db.decide(booking, STATES, decision, command_id=f"{booking}/check-out")


def main(db: Firn) -> None:
    db.declare_group("cleaning", category="room", query=Query(types="RoomLeft"))
    rooms = [f"room-{number}" for number in range(101, 107)]
    with ThreadPoolExecutor() as desks:  # two guests want each room
        wishes = [
            desks.submit(check_in, db, r, f"guest-{name}-{r}") for r in rooms for name in ("ann", "bob")
        ]
    bookings = [booking for wish in wishes if (booking := wish.result())]
    print(len(bookings), "of", len(wishes), "guests got a room")

    for booking in bookings:
        check_out(db, booking)
    print("they have left; waiting for the cleaners", flush=True)
    db.wait_for_group("cleaning", timeout=120)
    for room in rooms:
        print(room, "is", db.state(room).state["status"])


if __name__ == "__main__":
    main(Firn())
