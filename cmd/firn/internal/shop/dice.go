package shop

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"time"
)

// The data of events, in the past and in the live shop.
const (
	registeredFormat = `{"name":%q,"country":%q}`
	placedFormat     = `{"customer":%d,"items":[%s],"total":%s,"currency":"EUR"}`
	paidFormat       = `{"amount":%s,"method":%q}`
	shippedFormat    = `{"carrier":%q}`
	refundedFormat   = `{"amount":%s,"reason":%q}`
	cancelledData    = `{"reason":"not paid"}`
)

var products = []struct {
	sku   string
	cents int
}{{"mug", 1250}, {"teapot", 3900}, {"kettle", 6490}, {"green-tea", 780}, {"black-tea", 690}, {"strainer", 450}, {"tray", 2400}}

// dice make up what customers do.
type dice struct{ *rand.Rand }

// basket returns the items of an order as JSON objects, and their total.
func (d dice) basket() (items, total string) {
	var all []string
	cents := 0
	for _, i := range d.Perm(len(products))[:1+d.IntN(3)] {
		quantity := 1 + d.IntN(3)
		cents += quantity * products[i].cents
		all = append(all, fmt.Sprintf(`{"sku":%q,"quantity":%d,"price":%s}`, products[i].sku, quantity, money(products[i].cents)))
	}
	return strings.Join(all, ","), money(cents)
}

func (d dice) country() string   { return d.oneOf("AT", "DE", "DE", "FR", "IT", "NL") }
func (d dice) method() string    { return d.oneOf("card", "card", "transfer") }
func (d dice) carrier() string   { return d.oneOf("post", "post", "courier") }
func (d dice) complaint() string { return d.oneOf("damaged", "wrong item") }

func (d dice) oneOf(words ...string) string { return words[d.IntN(len(words))] }

func (d dice) between(least, most time.Duration) time.Duration {
	return (least + time.Duration(d.Int64N(int64(most-least)))).Truncate(time.Second)
}

func money(cents int) string { return fmt.Sprintf("%d.%02d", cents/100, cents%100) }
