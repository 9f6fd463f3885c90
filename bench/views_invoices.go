package bench

import (
	"context"
	"fmt"
	"math/rand/v2"

	"github.com/firndb/firn"
)

const invoicesOfTenant = 100

// invoiceView has the rules of a view of invoices, without a search index.
const invoiceView = "fold: merge\ncolumns: {number: integer, customer: text, amount: integer}\n"

// invoices is a number of invoices. Each is a stream of one event, and all about it follows from its
// number. Tenants take turns.
type invoices int

func (all invoices) tenants() int { return max(1, int(all)/invoicesOfTenant) }

func (invoices) prefix(tenant int) string { return fmt.Sprintf("invoice-t%d-", tenant) }

func (all invoices) stream(n int) string { return fmt.Sprint(all.prefix(n%all.tenants()), n) }

// rareWord returns a word that no other invoice has, or begins. Neighbours have distant ones.
func (invoices) rareWord(n int) string { return fmt.Sprintf("k%08x", uint32(n)*2654435761) }

// Each tenant has each kind of customer equally often, and a fifth of its customers have an accent.
var customerKinds = []string{"Bakery", "Garage", "Hotel", "Studio", "Ölmühle"}

func (all invoices) customer(n int) string {
	return fmt.Sprintf("%s %s, district %d", customerKinds[n/all.tenants()%len(customerKinds)], all.rareWord(n), n%1000)
}

func (all invoices) fill(ctx context.Context, store firn.Store) error {
	return AppendEach(ctx, store, int(all), ordersAtOnce, func(n int) firn.Write {
		data := fmt.Appendf(nil, `{"number":%d,"customer":%q,"amount":%d}`, n, all.customer(n), n%10_000)
		return firn.To(all.stream(n), firn.None, firn.Draft{Type: EventType, Data: data})
	})
}

// search looks for an invoice by its rare word.
func (all invoices) search(n int) question {
	return question{sql: "SELECT number FROM {t} WHERE matches(customer, $1)", args: []any{all.rareWord(n)}, want: [][]any{{n}}}
}

// ofTenant returns the numbers of a tenant's invoices.
func (all invoices) ofTenant(tenant int) (numbers []int) {
	for n := tenant; n < int(all); n += all.tenants() {
		numbers = append(numbers, n)
	}
	return numbers
}

// tenantQuestions are what a tenant asks about its invoices. None names the tenant.
var tenantQuestions = []struct {
	workload string
	make     func(all invoices, own []int) question
}{
	{"row", func(all invoices, own []int) question {
		n := own[rand.IntN(len(own))]
		return question{sql: "SELECT number FROM {t} WHERE _key = $1", args: []any{all.stream(n)}, want: [][]any{{n}}}
	}},
	{"sum", func(_ invoices, own []int) question { return sumOfInvoices(own) }},
	{"past", func(all invoices, own []int) question {
		earlier := own[:(len(own)+1)/2]
		q := sumOfInvoices(earlier)
		q.at = firn.PositionPoint(firn.Position(earlier[len(earlier)-1] + 1))
		return q
	}},
	{"rare", func(all invoices, own []int) question { return all.search(own[rand.IntN(len(own))]) }},
	{"common", func(_ invoices, own []int) question {
		bakeries := (len(own) + len(customerKinds) - 1) / len(customerKinds)
		return question{sql: "SELECT count(*) FROM {t} WHERE matches(customer, 'bak')", want: [][]any{{bakeries}}}
	}},
}

func sumOfInvoices(numbers []int) question {
	sum := 0
	for _, n := range numbers {
		sum += n % 10_000
	}
	return question{sql: "SELECT count(*), sum(amount) FROM {t}", want: [][]any{{len(numbers), sum}}}
}
