package typed_test

import (
	"context"
	"fmt"
	"log"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client/aggregate"
	"github.com/firndb/firn/client/typed"
)

type CreditedV1 struct {
	Amount int64 `json:"amount"`
}

type CreditedV2 struct {
	Cents int64 `json:"cents"`
}

var events = typed.MustSet[any](
	typed.Declare[CreditedV1]("Credited", 1),
	typed.Declare[CreditedV2]("Credited", 2),
)

func apply(balance int64, e firn.Event) (int64, error) {
	data, err := events.Decode(e)
	if err != nil {
		return 0, err
	}
	switch data := data.(type) {
	case CreditedV1:
		return balance + data.Amount, nil
	case CreditedV2:
		return balance + data.Cents, nil
	default:
		return 0, fmt.Errorf("%T is declared but not handled", data)
	}
}

func Example() {
	wallets := aggregate.New(firn.Memory(), aggregate.Type[int64]{Category: "wallet", Apply: apply}, aggregate.Options{Idempotent: true})
	credit := func(command firn.ID, data any) {
		wallet, done, err := wallets.Decide(context.Background(), "1", command, func(aggregate.Aggregate[int64]) ([]firn.Draft, error) {
			return events.Drafts(data)
		})
		if err != nil {
			log.Fatal(err)
		}
		fmt.Println(wallet.State, done.Repeated)
	}

	first := firn.NewID()
	credit(first, CreditedV1{Amount: 500})
	credit(first, CreditedV2{Cents: 500}) // a retry, after the writer has switched
	credit(firn.NewID(), CreditedV2{Cents: 70})
	// Output:
	// 500 false
	// 500 true
	// 570 false
}
