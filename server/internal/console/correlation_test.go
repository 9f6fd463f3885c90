//go:build integration

package console_test

import (
	"strings"

	"github.com/firndb/firn"
)

func testCorrelation(u user) {
	root, left := firn.NewID(), firn.NewID()
	u.append("saga-1", firn.Draft{ID: root, Type: "Root", CorrelationID: "saga", CausationID: left.String()}) // a cycle
	u.append("saga-2",
		firn.Draft{ID: left, Type: "Left", CorrelationID: "saga", CausationID: root.String()},
		firn.Draft{Type: "Orphan", CorrelationID: "saga", CausationID: "a command"},
		firn.Draft{Type: "Right", CorrelationID: "saga", CausationID: root.String()},
		firn.Draft{Type: "Leaf", CorrelationID: "saga", CausationID: left.String()})
	tree := u.get("related?correlation=saga").has("5 events in 2 streams", "+0 ms after Left", "not shown above", "only for the streams on this page")
	rest, found := tree.text, false
	for _, typ := range []string{"Root", "Left", "Leaf", "Right", "Orphan"} {
		_, rest, found = strings.Cut(rest, typ+" saga-")
		tree.check(found, typ+" in depth-first order")
	}
	tree.follow("Show as a table").has("Position", "Orphan")
	u.get("related?correlation=unused").has("No events")

	var chain []firn.Write
	for i, stream := range numbered(230, "chain-%d") {
		link := firn.Draft{ID: firn.DeriveID(root, i+1), Type: "Linked", CorrelationID: "chain", CausationID: firn.DeriveID(root, i).String()}
		chain = append(chain, firn.To(stream, firn.Any, link))
	}
	u.must(u.db.Append(u.Context(), chain...))
	u.get("related?correlation=chain").has("200 events", "may be missing").follow("Later events").has("30 events", "chain-229")
}
