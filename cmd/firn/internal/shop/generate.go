package shop

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/firndb/firn"
)

const (
	day = 24 * time.Hour

	age         = 180 * day // of the shop's first event, when the store is filled
	newShapeAt  = 60 * day  // from here on, OrderPlaced has schema version 2
	paymentTerm = 14 * day

	// The whole past is one append, which has at most 4,096 events.
	customers = 120
	orders    = 600
)

// ids is the id from which all others are derived, so that a repeated step is recognised.
var ids = firn.ID{'s', 'h', 'o', 'p'}

var products = []struct {
	sku   string
	cents int
}{{"mug", 1250}, {"teapot", 3900}, {"kettle", 6490}, {"green-tea", 780}, {"black-tea", 690}, {"strainer", 450}, {"tray", 2400}}

// customerName returns the name of a business. No two customers have the same.
func customerName(customer int) string {
	kinds := []string{"Café", "Bäckerei", "Hôtel", "Épicerie", "Teestube", "Trattoria", "Brasserie", "Theehuis"}
	names := []string{"Möwe", "Étoile", "Südtor", "Océan", "Faro", "Ölmühle", "Lindenhof", "Città Alta", "De Molen", "Rivière", "Schloßpark", "Belvédère", "Aurora", "Zum Anker", "Île Verte"}
	return kinds[customer%len(kinds)] + " " + names[customer%len(names)]
}

// event is an event of the shop. Its time counts from the shop's first event.
type event struct {
	at     time.Duration
	stream string
	draft  firn.Draft
}

// deadline is the end of the time in which an order must be paid.
type deadline struct {
	due    time.Duration
	stream string
}

// past is all that has happened in the shop. It is the same each time.
type past struct {
	random    *rand.Rand
	events    []event // sorted by time
	deadlines []deadline
}

func generate() *past {
	p := &past{random: rand.New(rand.NewPCG(1, 2))}
	for _, product := range products {
		p.add(0, "product-"+product.sku, firn.Draft{Type: "ProductListed", Tags: []string{"product:" + product.sku}},
			`{"sku":%q,"price":%s}`, product.sku, money(product.cents))
	}
	registered := 0
	for n := 1; n <= orders; n++ {
		at := age/orders*time.Duration(n) - p.between(time.Minute, age/orders/2)
		customer := 1 + p.random.IntN(max(registered, 1))
		if registered*orders < n*customers {
			registered++
			customer = registered
			p.add(at-p.between(time.Minute, time.Hour), fmt.Sprint("customer-", customer),
				firn.Draft{Type: "CustomerRegistered", Tags: []string{fmt.Sprint("customer:", customer)}},
				`{"name":%q,"country":%q}`, customerName(customer), p.oneOf("AT", "DE", "DE", "FR", "IT", "NL"))
		}
		p.order(fmt.Sprint("order-", n), customer, at)
	}
	slices.SortStableFunc(p.events, func(a, b event) int { return cmp.Compare(a.at, b.at) })
	return p
}

// order adds the events of one order, each caused by the one before it.
func (p *past) order(stream string, customer int, at time.Duration) {
	draft := firn.Draft{Schema: 2, CorrelationID: stream, Tags: []string{fmt.Sprint("customer:", customer)}}
	next := func(after time.Duration, typ, format string, args ...any) {
		at, draft.Type = at+after, typ
		draft.CausationID, draft.Schema = p.add(at, stream, draft, format, args...).String(), 0
	}
	items, total := p.basket()
	if at < newShapeAt {
		draft.Schema = 1
		next(0, "OrderPlaced", `{"cust":%d,"items":[%s],"total":%s}`, customer, items, total)
	} else {
		next(0, "OrderPlaced", `{"customer":%d,"items":[%s],"total":%s,"currency":"EUR"}`, customer, items, total)
	}
	payment, pays := p.between(time.Minute, 5*day), p.random.IntN(10) > 0
	if unpaid := !pays || at+payment >= age; unpaid && at+paymentTerm >= age {
		p.deadlines = append(p.deadlines, deadline{at + paymentTerm, stream})
		return
	}
	if !pays {
		next(paymentTerm, "PaymentOverdue", `{}`)
		next(7*day, "OrderCancelled", `{"reason":"not paid"}`)
		return
	}
	next(payment, "OrderPaid", `{"amount":%s,"method":%q}`, total, p.oneOf("card", "card", "transfer"))
	next(p.between(2*time.Hour, 2*day), "OrderShipped", `{"carrier":%q}`, p.oneOf("post", "post", "courier"))
	next(p.between(day, 4*day), "OrderDelivered", `{}`)
	if p.random.IntN(15) == 0 {
		next(p.between(day, 10*day), "OrderRefunded", `{"amount":%s,"reason":%q}`, total, p.oneOf("damaged", "wrong item"))
	}
}

// basket returns the items of an order as JSON objects, and their total.
func (p *past) basket() (items, total string) {
	var all []string
	cents := 0
	for _, i := range p.random.Perm(len(products))[:1+p.random.IntN(3)] {
		quantity := 1 + p.random.IntN(3)
		cents += quantity * products[i].cents
		all = append(all, fmt.Sprintf(`{"sku":%q,"quantity":%d,"price":%s}`, products[i].sku, quantity, money(products[i].cents)))
	}
	return strings.Join(all, ","), money(cents)
}

// add adds an event, unless its time has not come yet, and returns its id.
func (p *past) add(at time.Duration, stream string, d firn.Draft, format string, args ...any) firn.ID {
	d.ID, d.Data = firn.DeriveID(ids, len(p.events)), fmt.Appendf(nil, format, args...)
	if at < age {
		p.events = append(p.events, event{at, stream, d})
	}
	return d.ID
}

func (p *past) between(least, most time.Duration) time.Duration {
	return (least + time.Duration(p.random.Int64N(int64(most-least)))).Truncate(time.Second)
}

func (p *past) oneOf(words ...string) string { return words[p.random.IntN(len(words))] }

func money(cents int) string { return fmt.Sprintf("%d.%02d", cents/100, cents%100) }
