import firn


def test_an_order_is_stored(firn_db: firn.Firn) -> None:
    firn_db.append(firn.NewEvent("order-1", "Placed", {"item": "teapot"}))
    assert [event.data for event in firn_db.read("order-1")] == [{"item": "teapot"}]
