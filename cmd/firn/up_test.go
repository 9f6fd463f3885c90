package main

import (
	"log/slog"
	"net"
	"strings"
	"testing"

	"github.com/firndb/firn/cmd/firn/internal/local"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/servertest"
)

func TestATakenPortLeavesKurrentDBOut(t *testing.T) {
	t.Parallel()
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()
	places := []server.Addresses{{Client: servertest.FreeAddress(t), Peer: servertest.FreeAddress(t)}}
	var notes strings.Builder
	l, err := local.StartWithKurrentDB(local.InProcess{}, t.TempDir(), places, slog.New(slog.DiscardHandler), taken.Addr().(*net.TCPAddr).Port, &notes)
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	l.OfferKurrentDB(t.Context(), &notes)
	if said := notes.String(); !strings.Contains(said, taken.Addr().String()+" is taken") || strings.Contains(said, "://") {
		t.Errorf("it said: %s", said)
	}
}
