//go:build integration

package kurrent

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/connect/kurrentdb"
	"github.com/firndb/firn/server/wire"
)

const same = "have the same events"

func TestFromFirnsDoor(t *testing.T) {
	t.Parallel()
	ctx, old, db := t.Context(), startNode(t), startNode(t)
	from := old.door.host
	db.importFrom(ctx, from, nil).has(same, "0 were copied")

	old.write("plain", 4)
	withACL := wire.CopyStep{ID: firn.NewID(), Life: firn.Metadata{Data: []byte(`{"$acl":{"$r":"ann"},"owner":"ann"}`)}}
	must(old.Copy(ctx, wire.CopyPart{Stream: "plain", Steps: []wire.CopyStep{withACL}}, // only an import stores one
		wire.CopyPart{Stream: "plain", Revision: 4, Record: record.AppendDraft(nil, &firn.Draft{ID: firn.NewID(), Type: "T"})}))
	old.write("truncated", 5, firn.Truncate{Before: 3})
	old.write("emptied", 4, firn.Truncate{Before: 4})
	old.write("limited", 5, firn.Limits{MaxCount: 2, MaxAge: time.Hour})
	old.write("deleted", 3, firn.Delete{})
	old.write("reborn", 3, firn.Delete{})
	old.write("reborn", 1)
	old.write("ended", 2, firn.Tombstone{})
	old.write("lenient", 3)
	old.setMetadata("lenient", `{"$maxCount":2.0,"$maxAge":null}`) // KurrentDB would ignore it
	db.importFrom(ctx, from, nil).has(`"plain" has an ACL`, "add --ignore-acl")
	db.importFrom(ctx, from, func(o *Options) { o.IgnoreACL, o.DryRun = true, true }).has("error: <nil>")
	head, _, _ := db.Head(ctx, firn.Consistency{})
	equal(t, head, 0)

	interrupted, interrupt := context.WithCancel(ctx)
	defer interrupt()
	db.importFrom(interrupted, from, func(o *Options) {
		o.IgnoreACL, o.Rate, o.Progress = true, 1000, func(int64, int64) { interrupt() }
	}).has("error: stopped after")

	following, cutOver := context.WithCancel(ctx)
	defer cutOver()
	db.importFrom(following, from, func(o *Options) {
		o.IgnoreACL, o.Follow = true, true
		o.onNote("following", func() {
			old.write("limited", 7)
			old.write("plain", 1)
			cutOver()
		})
	}).has(same, "error: <nil>")

	whole := func(e *event) string {
		return fmt.Sprintln(e, e.ID, e.Type, e.Occurred, string(e.Data), string(e.Metadata))
	}
	equal(t, db.shows(allFrom(position{}), (*event).String), old.shows(allFrom(position{}), (*event).String))
	for _, stream := range []string{"plain", "truncated", "emptied", "limited", "deleted", "reborn", "lenient"} {
		equal(t, db.shows(streamFrom(stream, 0), whole), old.shows(streamFrom(stream, 0), whole))
		equal(t, db.shows(streamFrom("$$"+stream, 0), whole), old.shows(streamFrom("$$"+stream, 0), whole))
		got, want := must(db.Stream(ctx, stream, firn.Point{})), must(old.Stream(ctx, stream, firn.Point{}))
		got.Position = want.Position
		equal(t, got, want)
	}
	equal(t, db.shows(streamFrom("ended", 0), whole), firn.ErrTombstoned)

	last := must(old.door.first(ctx, allFromEnd())).position
	equal(t, must(db.door.first(ctx, allFrom(position{}))).position.Commit > last.Commit, true)
	equal(t, db.shows(allFrom(last), (*event).String), "5@plain")
	equal(t, strings.Contains(db.shows(allFrom(position{2, 2}), whole), "from before this store's import"), true)

	ignoreACL := func(o *Options) { o.IgnoreACL = true }
	db.importFrom(ctx, from, func(o *Options) {
		ignoreACL(o)
		o.onNote("comparing", func() { old.write("plain", 1) })
	}).has("still receiving writes", "error: <nil>")
	db.write("plain", 1)
	db.importFrom(ctx, from, ignoreACL).has(`"plain" differs: only Firn shows revision 7`, "differ in 1 stream")
	old.write("plain", 1)
	db.importFrom(ctx, from, ignoreACL).has(`"plain" was written in Firn too`)
	old.importFrom(ctx, from, ignoreACL).has("was written in Firn too")
}

// What a real server has in $all, and Firn's door has not.
func TestFromOldServer(t *testing.T) {
	t.Parallel()
	ctx, db := t.Context(), startNode(t)
	deleted := fmt.Sprintf(`{"$tb":%d}`, kurrentdb.SoftDeleted)
	old := startOldServer(t,
		"0@$$$projections-$all $metadata "+`{"$acl":{"$r":"$admins"}}`, "0@$stats-node $statsCollected",
		"5000000000@scavenged T", "0@a T", "+1@a T", "+2@a $own", "0@$ce-a $> 0@a", "0@links $> 1@a",
		"0@lowered T", "1@lowered T", `3@$$lowered $metadata {"$tb":2}`, `4@$$lowered $metadata {"$tb":1}`,
		"0@back T", "0@$$back $metadata "+deleted, "1@back T", `1@$$back $metadata {"$tb":1}`, "2@$$back $metadata no-json",
		"0@reborn T", "0@$$reborn $metadata "+deleted, "1@reborn T", `1@$$reborn $metadata {"$tb":1}`,
		"0@ended T", "9223372036854775807@ended $streamDeleted", "1@$stats-node $statsCollected")
	old.dropAfter.Store(5) // in the middle of a transaction
	follower := startOldServer(t)
	follower.leader.Store(old)

	db.importFrom(ctx, old.host, func(o *Options) { o.Password = "wrong" }).has("needs an admin's name and password")
	db.importFrom(ctx, follower.host, nil).has(same, `2 of "$stats" (first "0@$stats-node")`, `"2@$$back" is copied as empty metadata`)
	var visible []string
	for e, err := range db.Read(ctx, firn.Query{All: true}) {
		equal(t, must(e, err).Time, e.Occurred)
		visible = append(visible, fmt.Sprint(e.Revision, "@", e.Stream))
	}
	equal(t, visible, "[5000000000@scavenged 0@a 1@a 2@a 0@links 1@lowered 0@back 1@back 1@reborn]")
	links := streamFrom("links", 0)
	links.ResolveLinks = true
	equal(t, db.shows(links, (*event).String), "1@a")
	equal(t, db.shows(streamFrom("$$lowered", 0), (*event).String), "3@$$lowered 4@$$lowered")
	db.importFrom(ctx, old.host, nil).has(same)

	// The second server's events are recorded today, so the expired one must be hidden.
	other := startOldServer(t, "0@aged T", `0@$$aged $metadata {"$maxAge":3600}`, "0@long "+strings.Repeat("T", 300), "1@long T")
	db.importFrom(ctx, other.host, nil).has("has a different log")
	db.importFrom(ctx, other.host, named("other")).has(`"0@long" cannot be stored`, "time of the import")
	db.importFrom(ctx, other.host, named("other")).has(`"0@long" cannot be stored`, "to resume")
	other.setLog("0@aged T", `0@$$aged $metadata {"$maxAge":3600}`, "", "", "0@later T")
	db.importFrom(ctx, other.host, named("other")).has(same, "2 were copied")
	equal(t, must(db.Stream(ctx, "aged", firn.Point{})).Events, 0)

	for stream, has := range map[string]string{"$settings": "an ACL", "$authorization-policy-settings": "access policies", "$policies": "access policies"} {
		db.importFrom(ctx, startOldServer(t, "0@"+stream+" update {}").host, named("third")).has(fmt.Sprintf("%q has %s", stream, has), "add --ignore-acl")
	}
}

func TestParseAddress(t *testing.T) {
	for text, want := range map[string]string{
		"kurrentdb://a": "[a:2113]   true",
		"esdb+discover://ann:p%3F@ss@a:1,[::1]/?TLS=False&keepAliveInterval=1": "[a:1 [::1]:2113] ann p?@ss false",
		"kurrentdb://":                 "expected kurrentdb://",
		"kurrentdb://ann:secret?x@a":   "expected kurrentdb://",
		"kurrentdb://ann:secret%zz@a":  "expected kurrentdb://",
		"kurrentdb://a/path":           "expected kurrentdb://",
		"kurrentdb://a?tls=no":         "use true or false",
		"kurrentdb://a?tlsCaFile=none": "tlsCaFile: open none",
	} {
		a, err := parseAddress(text)
		got := fmt.Sprintln(a.hosts, a.user, a.password, a.tls != nil)
		if err != nil {
			got = err.Error()
		}
		if !IsURL(text) || !strings.Contains(got, want) || strings.Contains(got, "secret") {
			t.Errorf("%s: got %s, want %s", text, got, want)
		}
	}
	equal(t, (&address{user: "ann"}).sendsPassword("a:1"), false)
}
