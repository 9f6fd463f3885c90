package browsertest

import "github.com/chromedp/chromedp/kb"

func testErase(b tab) {
	shell(b.T, `
		echo '{upcaster: guests, category: guest, personal: [{type: Arrived, subject: guest, replace: {/name: "", /mail: null}}]}' | firn upcaster create -
		for n in 1 2 3; do
			firn append guest-$n --type Arrived --tag guest:$n --data '{"name":"Annabel","mail":"ann@example.com","room":7}'
			firn append guest-$n --type Complained --tag guest:$n --data '{"about":"noise"}'
		done`)
	b.open("stream?name=guest-1")
	b.activate("#erase")
	b.sees("#plan", "2 events")
	b.press("#purge", " ")
	b.press("#confirm", "guest-1"+kb.Enter)
	b.sees("#done", "Every node has cleaned its files")

	b.press("#name", "guest:2"+kb.Enter)
	b.sees("#plan", "no rule fits")
	b.press("#confirm", "guest:3"+kb.Enter)
	b.sees("main > [role=alert]:not([hidden])", `you typed "guest:3"`) // the dry run's alert also says that nothing was erased
	b.press("#confirm", "guest:2"+kb.Enter)
	b.sees("#erasures tbody tr", "not yet")
	b.sees("#erasures tbody tr", "incomplete")

	b.open("erase")
	b.press("#name", "guest:3"+kb.Enter)
	b.sees("main", "leave personal data")
	b.audit("erase")
	b.open("stream?name=guest-2&at=0")
	b.sees("#revision-0", "erased")
	b.until(`!document.body.textContent.includes("Annabel")`)
	b.audit("erased")
}
