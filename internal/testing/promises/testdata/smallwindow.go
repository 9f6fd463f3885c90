// Smallwindow makes an empty node that recognises retries within few events. It is run in the
// sources of a release:
//
//	go run smallwindow.go DIR CLIENT-ADDRESS PEER-ADDRESS EVENTS
package main

import (
	"context"
	"log"
	"os"
	"strconv"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/server"
)

func main() {
	window, err := strconv.ParseUint(os.Args[4], 10, 64)
	if err != nil {
		log.Fatal(err)
	}
	listen := server.Addresses{Client: os.Args[2], Peer: os.Args[3]}
	config := server.Config{ID: "n1", Dir: os.Args[1], Listen: listen, Bootstrap: []server.Member{{ID: "n1", Peer: listen.Peer}}}
	node, err := server.StartIn(config, server.Surroundings{Store: engine.Settings{Window: window}})
	if err != nil {
		log.Fatal(err)
	}
	// The settings are stored when the cluster is founded, which an append waits for.
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	for node.Ready(ctx) != nil && ctx.Err() == nil {
		time.Sleep(10 * time.Millisecond)
	}
	if _, err := node.Store().Append(ctx, firn.UnlessHas("any-1", "T")); err != nil {
		log.Fatal(err)
	}
	if err := node.Close(); err != nil {
		log.Fatal(err)
	}
}
