package browsertest

import (
	"strings"
	"testing"
)

// testShop repairs the example shop's stuck order, and saves each starter definition as it is.
func testShop(t *testing.T) {
	b := tab{t, startCluster(t, "--example"), startBrowser(t)}
	b.use(desktop)
	t.Run("stuck order", func(t *testing.T) { repairStuckOrder(tab{t, b.cluster, b.ctx}) })

	b.open("editor?kind=upcasters")
	b.rewrite("upcaster: order-shape\ncategory: order\nsteps:\n  - {type: OrderPaid, from: 1, to: 2, rename: {/amount: /sum}}\n")
	b.activate("#try")
	b.sees("#taken", "order-shape")
	b.until(`document.querySelector("#plan .diff .added") && document.querySelector("#plan .harmful") && !document.querySelector(".notice.good")`)
	b.audit("plan")

	for _, kind := range []string{"folds", "views", "upcasters", "schemas"} {
		b.open("editor?kind=" + kind)
		b.activate("#try")
		b.sees("#plan .badge", "create")
		b.until(`document.querySelector("#verdict.good") && !document.querySelector("#taken, #harm")`)
		b.activate("#save")
		b.activate("#confirm")
		b.until(`location.pathname.endsWith("/definition") || document.body.innerText.includes("Saved as version 1")`)
	}
	for command, want := range map[string]string{
		"firn state order-42":                                                    `"status"`,
		"firn state " + firstProduct(t):                                          `"listed"`,
		`firn sql "SELECT last_event FROM order_activity"`:                       "OrderDelivered",
		`firn sql "SELECT data FROM events WHERE type = 'OrderShipped'"`:         "standard",
		`firn sql "SELECT count(*) AS n FROM orders WHERE customer IS NOT NULL"`: `"n":600`,
	} {
		// A query is refused during the first build of its view.
		retried := `for try in $(seq 300); do ` + command + ` && exit; sleep 0.2; done; exit 1`
		if got := shell(t, retried); !strings.Contains(got, want) {
			t.Errorf("%s printed %.300s; want %s", command, got, want)
		}
	}
	shell(t, `firn append order-9000 --type OrderPlaced --data '{"cust":1,"items":[],"total":1}'
		firn append order-9000 --type OrderShipped --data '{"carrier":"post"}'
		firn append order-9000 --type OrderRefunded --data '{"amount":1,"reason":"late"}'`)

	b.open("sql")
	b.activate("#per-day")
	b.until(`(days => days.length > 100 && days.at(-1).label < new Date().toISOString().slice(0, 10))(JSON.parse(plot.dataset.plot).slots)`)
	b.until(`!document.querySelector("#tables .bad")`)
	b.audit("per-day")
}

func firstProduct(t *testing.T) string {
	return strings.Fields(shell(t, `firn sql -o csv "SELECT min(stream) AS stream FROM events WHERE category = 'product'"`))[1]
}
