// Command booking is an example of decisions across streams. Each booking has its own stream,
// and yet no room is booked twice for a night, and no guest holds more than three bookings.
//
// Start three nodes and any number of these programs, each in a shell of its own:
//
//	go run ./cmd/firn up
//	go run ./examples/booking
//	curl -X PUT localhost:7481/bookings/1 -d '{"room":"101","guest":"g1","arrival":"2027-05-01","nights":2}'
//	curl -X PUT localhost:7481/bookings/2 -d '{"room":"101","guest":"g2","arrival":"2027-05-02","nights":1}'
//	curl -X DELETE localhost:7481/bookings/1
//	go run ./cmd/firn read --tag room:101
//
// The second booking is refused until the first is cancelled. rules.go has the decisions.
package main

import (
	"context"
	"flag"
	"log"
	"net/http"
	"time"

	"github.com/firndb/firn/client"
)

func main() {
	addr := flag.String("addr", "127.0.0.1:7400,127.0.0.1:7401,127.0.0.1:7402", "the store's nodes")
	listen := flag.String("listen", "127.0.0.1:7481", "where the service listens")
	flag.Parse()
	db, err := client.Dial(context.Background(), *addr, client.Options{Name: "booking"})
	if err != nil {
		log.Fatal(err)
	}
	web := &http.Server{Addr: *listen, Handler: routes(db), ReadHeaderTimeout: 10 * time.Second}
	log.Printf("listening on %s", *listen)
	log.Fatal(web.ListenAndServe())
}
