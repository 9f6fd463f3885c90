package browsertest

import "github.com/chromedp/chromedp/kb"

// repairStuckOrder knows only the id of the example shop's stuck order.
func repairStuckOrder(b tab) {
	b.open("related?correlation=order-600")
	b.sees("#tree", "shipping: parked")
	b.audit("correlation")

	b.press("#search", "order-600"+kb.Enter)
	b.sees("#outstanding", "503 Service Unavailable")
	b.sees("#outstanding", "Waits for ShipmentRequested")
	b.sees("#outstanding", "order-600/refund")
	b.audit("stuck")
	b.activate("#outstanding .primary")
	b.activate("#confirm")
	b.sees("#outcome", "Replayed 1 event")
	b.sees("#state h2", "OrderShipped")
	b.sees("#outstanding", "Nothing is outstanding")

	b.activate("#view-events")
	b.sees("#events", "shipping: handled")
	b.audit("event-table")
}
