package browsertest

import (
	"time"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
)

func testTimeTravel(b tab) {
	b.open("streams")
	b.press("#search", "order-1042"+kb.Enter)
	b.sees("#state h2", "RefundIssued")
	b.activate("#month")
	b.sees("#state h2", "OrderShipped")
	b.activate("#month")
	b.sees("#state", "did not exist yet")
	b.activate("#next")
	b.sees("#state h2", "OrderPlaced")
	b.until(`document.activeElement.id == "next"`)

	b.press("#since", `.status == "paid"`+kb.Enter)
	b.sees("#notices", "PaymentReceived")
	b.until(`slider.value == 4`)
	b.press("#compare", "0"+kb.Enter)
	b.sees("#state", `"placed" → "paid"`)
	b.press("#at", "2025-03-07"+kb.Enter)
	b.sees("#state", `"placed" → "shipped"`)
	run(b, chromedp.Reload())
	b.sees("#state", `"placed" → "shipped"`)
	eval[bool](b, "history.back(); true")
	b.sees("#state", `"placed" → "paid"`)

	b.open("stream?name=order-1042&at=4")
	b.audit("stream")
	b.use(display{390, "light"})
	b.until(`(top => top("#state > *") < top("#questions") && top("#timeline") < top("#state > *"))(s => document.querySelector(s).getBoundingClientRect().top + scrollY)`)
	b.use(desktop)
}

func testAppend(b tab) {
	shell(b.T, `for n in $(seq 30); do echo '{"type": "Assigned", "data": {"responsible_section": 4}}'; done | firn append ticket-7 --stdin`)
	b.open("stream?name=ticket-7")
	b.until(`timeline.scrollHeight > timeline.clientHeight && timeline.clientHeight %% timeline.querySelector("li").offsetHeight == 0`)
	b.activate("#append")
	b.sees("h1", "Append an event")
	b.audit("append")
	b.press("#type", "Closed"+kb.Enter)
	b.activate("#confirm")
	b.sees("#last-event", "Closed")
	b.audit("fold-offer")

	b.activate("#needs-fold a")
	b.activate("#try")
	b.sees("#verdict", "31 events of 1 stream: 0 failed")
	b.audit("editor")
	b.activate("#save")
	b.activate("#confirm")
	b.sees("[aria-current=true]", "Version 1")

	shell(b.T, "firn delete ticket-7 --tombstone")
	b.open("stream?name=ticket-7")
	b.sees("#tombstone", "It was tombstoned")
	b.audit("tombstone")
}

func testSlider(b tab) {
	b.open("stream?name=order-1042")
	box := eval[map[string]float64](b, `slider.getBoundingClientRect().toJSON()`)
	y := box["top"] + box["height"]/2
	run(b, chromedp.DragAndDropXY(box["right"]-10, y, box["left"], y))
	b.sees("#state h2", "OrderPlaced")
	b.press("#slider", kb.ArrowRight)
	b.until(`location.search.endsWith("&at=1") && slider.ariaValueText.startsWith("Revision 1, ItemAdded")`)

	b.open("stream?name=order-1042")
	slide := func(revisions string) {
		eval[bool](b, `for (slider.value of [%s]) slider.dispatchEvent(new Event("input")); true`, revisions)
	}
	want := func(requests chan string, revision string) {
		b.Helper()
		got := ""
		for late := time.After(patience); got == "" || got == "head"; { // the queries of the pulse
			select {
			case got = <-requests:
			case <-late:
				b.Fatalf("no request for revision %s", revision)
			}
		}
		if got != "name=order-1042&at="+revision {
			b.Fatalf("the request %s; want revision %s", got, revision)
		}
	}
	b.hold.Store(true)
	defer b.hold.Store(false)
	slide("7, 6, 5, 4")
	want(b.arrived, "4")
	b.hold.Store(false)
	slide("3, 2")
	want(b.cancelled, "4")
	b.sees("#state h2", "AddressCorrected")
}

func testSnapshots(b tab) {
	shell(b.T, `for n in $(seq 370); do echo '{"type":"Read","data":{"n":1}}'; done | firn append meter-1 --stdin
		firn limit --category meter --max-count 120
		for at in end 299; do firn state meter-1 --at $at; done
		for try in $(seq 300); do firn snapshot list meter-1 | grep '"revision":299' && break; sleep 0.2; done`)
	b.open("snapshots?stream=meter-1")
	b.sees("#snapshots .good", "whole")
	b.audit("snapshots")
}
