//go:build integration

package kurrent_test

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/kurrentdb"
	"github.com/firndb/firn/internal/connect/kurrentdb/pb"
	"github.com/firndb/firn/server"
)

func TestShowDeleted(t *testing.T) {
	t.Parallel()
	s, node := startNode(t, server.Config{Dir: t.TempDir(), KurrentDBShowDeleted: true})
	store, events := node.Store(), &pb.FilterOptions_Expression{Regex: `^(?!\$)`}
	early := must(s.createOnAll(&pb.FilterOptions{EventType: events}))
	s.name += "late"
	late := must(s.createOnAll(&pb.FilterOptions{EventType: events}))
	s.write("deleted-1", "Deleted")
	s.delete("deleted-1")
	must(store.Change(s.ctx, firn.CategoriesStream, firn.Any, firn.Limits{Category: "old", MaxAge: time.Microsecond}))
	s.write("old-1", "Old")
	s.write("ended-1", "Tombstoned")
	s.tombstone("ended-1")
	s.write("cut-1", "Truncated")
	s.setMetadata("cut-1", anyState, `{"$tb":1}`)
	s.setMetadata("few-1", anyState, `{"$maxCount":1}`)
	following := s.subscribe(ofTypes(0, events))
	s.equal(next(following, 4), "Deleted Old checkpoint live")
	s.write("few-1", "Surplus", "Last")

	s.equal(next(following, 2), "Surplus Last")
	s.equal(s.read(ofTypes(0, events)), "Deleted Old Surplus Last")
	s.equal(s.read(backwards(all(kurrentdb.End, prefixes("$idx-ce-few")))), "Last Surplus")
	c := early.join(4)
	s.equal(c.next()+c.next()+c.next()+c.next(), "Deleted0Old0Surplus0Last0")
	s.equal(s.read(whole("few-1"))+s.read(resolved(whole("$ce-few"))), "Last>Last")
	if _, err := store.Consume(s.ctx, must(store.Groups(s.ctx))[0].Name, 1); !errors.Is(err, firn.ErrInvalid) {
		t.Errorf("another door consumes deleted events: %v", err)
	}
	must(store.Define(s.ctx, firn.UserDefinition, "root", fmt.Appendf(nil, `{"role":"admin","token_sha256":"%x"}`, firn.TokenHash("r")), firn.None))
	must(store.Define(s.ctx, firn.UserDefinition, "ada", fmt.Appendf(nil, `{"allow":["read"],"deny":["all:old-"],"token_sha256":"%x"}`, firn.TokenHash("a")), firn.None))
	s.equal(s.as("ada", "a").read(all(0, nil)), "Deleted Surplus Last")

	late.session = s.as("root", "r")
	must(pb.NewOperationsClient(s.conn).StartScavenge(late.ctx, yes))
	s.equal(late.read(ofTypes(0, events)), "Last")
	s.equal(late.join(4).next(), "Last0")
}
