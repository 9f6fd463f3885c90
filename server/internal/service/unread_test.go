//go:build integration

package service

import (
	"encoding/json"
	"errors"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/record"
)

func defined(class command.Class, name, text string) engine.Definition {
	body, err := json.Marshal(source{Source: text})
	if err != nil {
		panic(err)
	}
	return engine.Definition{Class: class, Name: name, Version: 1, Body: body}
}

// TestAnUnreadableUpcasterStopsWhatItIsForAlone shows events of three categories
// beside an upcaster that a newer release wrote.
func TestAnUnreadableUpcasterStopsWhatItIsForAlone(t *testing.T) {
	sh := new(model).next([]engine.Definition{
		defined(command.ClassUpcaster, "v", "upcaster: v\ncategory: order\nsteps: [{type: T, from: 1, to: 1, renameType: New}]"),
		defined(command.ClassUpcaster, "w", "upcaster: w\ncategory: cart\nsteps: [{type: A, from: 1, to: 1, renameType: B}, {type: T, from: 1, to: 1, renameType: C}]"),
		defined(command.ClassUpcaster, "u", "upcaster: u\ncategory: cart\nsteps: [{type: T, from: 1, to: 1, newKey: 1}]"),
	}, nil).all()
	for _, test := range []struct {
		stream, typ string
		fault       bool
	}{{"order-1", "New", false}, {"cart-1", "T", true}, {"other-1", "T", false}} {
		e := firn.Event{Stream: test.stream, Type: "T", ContentType: firn.JSON, Data: []byte("1"), Position: 7}
		p := shaper{sh: sh}
		shown, typ, err := p.record(t.Context(), record.Stored{Stream: e.Stream, Bytes: record.Encode(&e)})
		if err != nil || typ != test.typ || (shown.Fault != nil) != test.fault {
			t.Errorf("in %s it is %q, with the fault %v, %v", test.stream, typ, shown.Fault, err)
		}
		if err := sh.event(t.Context(), &e); err != nil || e.Type != test.typ || (e.Fault != nil) != test.fault {
			t.Errorf("in %s it is %q, with the fault %v, %v", test.stream, e.Type, e.Fault, err)
		}
		if test.fault && (shown.Renamed.Fault == nil || !sh.maySelect(&firn.Query{Types: []string{"Any"}}, test.stream, "A")) {
			t.Errorf("in %s the types count as known", test.stream)
		}
		// Whoever follows the new name must not miss an event that might have it.
		q := firn.Query{All: true, Types: []string{"New"}}
		asked, again := sh.asked(q)
		if !again || !asked.WantsType("T") || wants(&q, &e) != (test.stream != "other-1") {
			t.Errorf("in %s, of %+v it is wanted: %v", test.stream, asked, wants(&q, &e))
		}
	}
	own := firn.FoldVersion{1}
	if sh.version(own, "other-1") != own || sh.version(own, "cart-1") != (firn.FoldVersion{}) {
		t.Error("a snapshot from before the upcaster would answer for cart-1, or none for other-1")
	}
}

func TestAnUnreadableFoldDoesNotLetAnotherAnswer(t *testing.T) {
	sh := new(model).next(nil, []engine.Definition{
		defined(command.ClassFold, "f", "\uFFFD\uFFFD"+strings.Join(strings.Split("category: order", ""), "\x00")+"\x00"),
	}).all()
	if _, err := sh.fold("order-1", ""); !errors.Is(err, firn.ErrProgram) {
		t.Errorf("the fold of order-1: %v", err)
	}
	if _, err := sh.fold("order-1", "f"); !errors.Is(err, firn.ErrProgram) {
		t.Errorf("the fold f: %v", err)
	}
	for _, name := range []string{"", firn.MergeFold} {
		if f, err := sh.fold("cart-1", name); err != nil || f.Name() != firn.MergeFold {
			t.Errorf("the fold %q of cart-1: %v", name, err)
		}
	}
	if _, err := sh.fold("order-1", firn.MergeFold); err != nil {
		t.Error(err)
	}
}

func TestAnUnreadableSchemaRefusesWhatItIsForAlone(t *testing.T) {
	sh := new(schemas).next(1, []engine.Definition{
		defined(command.ClassSchema, "s", `{"type":"T","version":2,"category":"order","schema":{},"newKey":1}`),
	})
	for stream, refused := range map[string]bool{"order-1": true, "cart-1": false} {
		err := sh.fits(stream, &record.Draft{Type: []byte("T"), Schema: 2, Data: []byte("1")})
		if errors.Is(err, firn.ErrProgram) != refused {
			t.Errorf("an append to %s: %v", stream, err)
		}
	}
}
