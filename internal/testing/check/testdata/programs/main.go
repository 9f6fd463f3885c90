// The Go program of TestReleaseIsUpgradedUnderClients, which says what it must do and print.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/client/aggregate"
)

func main() {
	ctx, name := context.Background(), os.Args[1]
	db, err := client.Dial(ctx, os.Getenv("FIRN_ADDR"), client.Options{Timeout: 5 * time.Minute})
	if err != nil {
		log.Fatal(err)
	}
	go func() { log.Fatal(follow(ctx, db, name)) }()
	go func() {
		log.Fatal(client.Handle(ctx, db, name, client.HandleOptions{}, func(_ context.Context, d firn.Delivery) error {
			fmt.Println("handled", uint64(d.Event.Position))
			return nil
		}))
	}()
	log.Fatal(write(ctx, db, name))
}

func follow(ctx context.Context, db *client.Client, name string) error {
	for message, err := range db.Subscribe(ctx, firn.Query{Category: name}) {
		if err != nil {
			return err
		}
		if message.Mark == nil {
			fmt.Println("followed", uint64(message.Event.Position))
		}
	}
	return ctx.Err()
}

func write(ctx context.Context, db *client.Client, name string) error {
	counters := aggregate.New(db, aggregate.Type[int]{
		Category: name,
		Apply:    func(count int, _ firn.Event) (int, error) { return count + 1, nil },
	}, aggregate.Options{})
	decision := func(a aggregate.Aggregate[int]) ([]firn.Draft, error) {
		return []firn.Draft{counted(a.State)}, nil
	}
	expect := firn.None
	for n := 0; ; n++ {
		appended, err := db.Append(ctx, firn.To(name+"-appended", expect, counted(n)))
		if err != nil {
			return err
		}
		fmt.Println("appended", uint64(appended.Position))
		expect = firn.At(firn.Revision(n))

		command := firn.NameID(firn.ID{}, fmt.Sprint(name, n))
		_, decided, err := counters.WithInput(n).Decide(ctx, "decided", command, decision)
		if err != nil {
			return err
		}
		fmt.Println("decided", uint64(decided.Position))
		time.Sleep(100 * time.Millisecond)
	}
}

func counted(n int) firn.Draft {
	return firn.Draft{Type: "Counted", Data: fmt.Appendf(nil, `{"n":%d}`, n)}
}
