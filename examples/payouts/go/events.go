package payouts

import (
	"fmt"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client/typed"
)

// Version 2 of a payout renames amount to cents.
type (
	requestedV1 struct {
		Account string `json:"account"`
		Cents   int64  `json:"amount"`
	}
	requestedV2 struct {
		Account string `json:"account"`
		Cents   int64  `json:"cents"`
	}
	timedOutV1 requestedV1
	timedOutV2 requestedV2
)

// Event is a request or a timeout, in any version.
type Event interface {
	transfer() (account string, cents int64)
}

func (e requestedV1) transfer() (string, int64) { return e.Account, e.Cents }
func (e requestedV2) transfer() (string, int64) { return e.Account, e.Cents }
func (e timedOutV1) transfer() (string, int64)  { return e.Account, e.Cents }
func (e timedOutV2) transfer() (string, int64)  { return e.Account, e.Cents }

// Events declares what the worker reads.
var Events = typed.MustSet[Event](
	typed.Declare[requestedV1]("PayoutRequested", 1),
	typed.Declare[requestedV2]("PayoutRequested", 2),
	typed.Declare[timedOutV1]("PayoutTimedOut", 1),
	typed.Declare[timedOutV2]("PayoutTimedOut", 2),
)

func newEvents(version int, account string, cents int64) (requested, timedOut Event) {
	if version == 2 {
		return requestedV2{account, cents}, timedOutV2{account, cents}
	}
	return requestedV1{account, cents}, timedOutV1{account, cents}
}

// entry returns an event of an account.
func entry(typ string, cents int64) firn.Draft {
	return firn.Draft{Type: typ, Data: fmt.Appendf(nil, `{"cents":%d}`, cents)}
}
