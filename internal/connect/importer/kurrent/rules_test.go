//go:build integration

package kurrent

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/firndb/firn"
)

const softDelete = `$metadata {"$tb":9223372036854775807}`

// eventsOf returns events of a stream for an oldServer. Each has its index as data.
func eventsOf(stream string, revisions ...int) (events []string) {
	for i, r := range revisions {
		events = append(events, fmt.Sprintf("%d@%s T %d", r, stream, i))
	}
	return events
}

func TestMetadataKeepsItsMeaning(t *testing.T) {
	t.Parallel()
	ctx, db := t.Context(), startNode(t)
	cases := []struct {
		stream   string
		metadata []string // with % for $$stream
		shown    string   // after one more append in Firn
	}{
		{"old-delete", []string{`!0@% $metadata {"$tb":2147483647}`}, "3"},
		{"far-ahead", []string{`0@% $metadata {"$tb":2147483647}`}, ""},
		{"ahead-then-deleted", []string{`0@% $metadata {"$tb":9}`, "1@% " + softDelete}, "3"},
		{"rounded", []string{`0@% $metadata {"$tb":9223372036854776000}`}, "0 1 2 3"},
		{"null", []string{`0@% $metadata {"$maxCount":2,"$maxAge":null,"owner":"ann"}`}, "0 1 2 3"},
		{"negative", []string{`0@% $metadata {"$maxCount":2,"$tb":-1}`}, "2 3"},
		{"voided", []string{`0@% $metadata {"$maxCount":1}`, `1@% $metadata {"$maxCount":1.0}`}, "0 1 2 3"},
		{"binary", []string{`0@% other {"$tb":2}`}, "0 1 2 3"},
		{"repeated", []string{`0@% $metadata {"$tb":1}`, `0@% $metadata {"$tb":3}`}, "1 2 3"},
		{"unordered", []string{`1@% $metadata {"$tb":1}`, "0@% " + softDelete}, "1 2 3"},
	}
	var log []string
	for _, c := range cases {
		log = append(log, eventsOf(c.stream, 0, 1, 2)...)
		for _, e := range c.metadata {
			log = append(log, strings.Replace(e, "%", "$$"+c.stream, 1))
		}
	}
	old := startOldServer(t, log...)
	db.importFrom(ctx, old.host, nil).has(same, `keep their meaning: 6, the first is "0@$$old-delete"`, `their revision: 2, the first is "0@$$repeated"`,
		`"0@$$null" is copied without $maxAge, $maxCount and $tb, since KurrentDB ignores it: $maxAge is "null"`)
	equal(t, db.shows(streamFrom("$$null", 0), func(e *event) string { return string(e.Data) }), `{"owner":"ann"}`)
	equal(t, must(db.Stream(ctx, "old-delete", firn.Point{})).State, firn.Deleted)

	log = append(log, `0@$$negative $metadata {"$tb":3}`)
	old.setLog(log...)
	db.importFrom(ctx, old.host, nil).has(same, "their revision: 3,")
	log = append(log, `1@$$far-ahead $metadata {"$tb":3}`)
	old.setLog(log...)
	db.importFrom(ctx, old.host, nil).has(`"far-ahead" differs: only Firn hides future events before revision 2147483647`)
	for _, c := range cases {
		db.write(c.stream, 1)
		equal(t, c.stream+": "+db.revisions(c.stream), c.stream+": "+c.shown)
	}

	db.forgetNewProgress("kurrentdb")
	head := db.head()
	old.setLog(append(log, "0@new T")...)
	db.importFrom(ctx, old.host, nil).has(`an earlier release of Firn copied the metadata "0@$$old-delete"`)
	equal(t, db.head(), head)
}

func TestStreamsOwnOrderWins(t *testing.T) {
	t.Parallel()
	ctx, db := t.Context(), startNode(t)
	data := func(stream string) string {
		return db.shows(streamFrom(stream, 0), func(e *event) string { return string(e.Data) })
	}
	log := slices.Concat(eventsOf("twice", 0, 1, 2, 1, 3), eventsOf("swapped", 0, 1, 3, 2, 4), eventsOf("reversed", 4, 3, 2, 1, 0),
		[]string{"0@ended T", "2147483647@ended $streamDeleted", "1@ended T"})
	old := startOldServer(t, log...)
	db.importFrom(ctx, old.host, func(o *Options) { o.DryRun = true }).has(`their revision: 2, the first is "1@twice"`)
	db.importFrom(ctx, old.host, nil).has(same, "15 were copied", `their revision: 2, the first is "1@twice"`, `than in $all: 5, the first is "2@swapped"`)
	equal(t, data("twice"), "0 1 2 4")
	equal(t, data("swapped"), "0 1 3 2 4")
	equal(t, data("reversed"), "4 3 2 1 0")

	log = append(log, "0@twice T", "4@twice T 5", "2147483647@ended $streamDeleted")
	old.setLog(log...)
	db.importFrom(ctx, old.host, nil).has(same, "their revision: 4,")
	equal(t, data("twice"), "0 1 2 4 5")

	// Firn keeps no event before a gap.
	log = append(log, eventsOf("gap", 0, 2)...)
	old.setLog(log...)
	db.importFrom(ctx, old.host, nil).has("only the source shows revision 0", `differ in 1 stream: ["gap"]`)
	old.setLog(append(log, `0@$$gap $metadata {"$tb":2}`)...)
	db.importFrom(ctx, old.host, nil).has(same)
}
