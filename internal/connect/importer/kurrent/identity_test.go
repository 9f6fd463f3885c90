//go:build integration

package kurrent

import (
	"context"
	"encoding/json"
	"testing"

	"github.com/firndb/firn"
)

// forgetNewProgress makes an import's progress that of a release without its newer members.
func (n *node) forgetNewProgress(name string) {
	r := &run{db: n.Client}
	last, _, _ := r.lastEvent(n.t.Context(), firn.ImportStreamPrefix+name)
	equal(n.t, json.Unmarshal(last.Data, &r.progress), nil)
	r.progress.CursorEvent, r.progress.SourceRules = "", false
	if r.progress.LastAt == 0 {
		r.progress.LastAt = last.Position - 1
	}
	must(n.Copy(n.t.Context(), r.ownEvent(last.Stream, last.Revision+1, progressType, r.progress)))
}

func (n *node) head() firn.Position {
	head, _, err := n.Head(n.t.Context(), firn.Consistency{})
	return must(head, err)
}

const otherLog = "has a different log"

// cutOverAfter follows a source, and cuts over after a change.
func (n *node) cutOverAfter(old *oldServer, change func()) *transcript {
	following, cutOver := context.WithCancel(n.t.Context())
	defer cutOver()
	return n.importFrom(following, old.host, func(o *Options) {
		o.Follow = true
		o.onNote("following", func() {
			change()
			cutOver()
		})
	})
}

func TestAnotherLogStopsTheImport(t *testing.T) {
	t.Parallel()
	ctx, db := t.Context(), startNode(t)
	log := []string{"0@first T", "0@lost T", "1@lost T"}
	old := startOldServer(t, log...)
	db.importFrom(ctx, old.host, nil).has(same)
	others := map[string][]string{
		"restored":           {"0@first T", "0@new T", "1@new T", "2@new T"},
		"of the same length": {"0@first T", "0@lost T", "1@lost U"},
		"lagging":            {"0@first T", "0@lost T"},
		"empty":              nil,
		"other positions":    {"0@first T", "0@new T", "", "1@new T"},
		"a shorter stream":   {"0@first T", "0@lost T", "", "0@new T"},
		"sent again":         {"0@first T", "0@lost T", "", "1@lost T"},
	}
	head := db.head()
	for name, other := range others {
		t.Log("the log is:", name)
		old.setLog(log...)
		db.cutOverAfter(old, func() { old.setLog(other...) }).has(otherLog, `"1@lost"`)
		db.importFrom(ctx, old.host, nil).has(otherLog)

		old.setLog(log...)
		db.importFrom(ctx, old.host, func(o *Options) { o.onNote("comparing", func() { old.setLog(other...) }) }).has(otherLog)
	}
	equal(t, db.head(), head)

	db.forgetNewProgress("kurrentdb")
	for name, other := range others {
		t.Log("after an earlier release, the log is:", name)
		old.setLog(other...)
		db.importFrom(ctx, old.host, nil).has(otherLog)
	}
	equal(t, db.head(), head+1)

	old.setLog("0@first T", "0@lost T", "", "2@lost T", `0@$$lost $metadata {"$maxCount":1}`) // scavenged
	db.importFrom(ctx, old.host, nil).has(same)
}

// A scavenge would explain the missing event, so only the comparison can tell.
func TestCutOverComparesWhatWasPassedOver(t *testing.T) {
	t.Parallel()
	db, old := startNode(t), startOldServer(t, "0@$stats T", "1@$stats T", "2@$stats T")
	db.cutOverAfter(old, func() { old.setLog("0@$stats T", "0@passed T", "", "3@$stats T") }).has(`differ in 1 stream: ["passed"]`)
}

func TestDifferencesAreNotOverlooked(t *testing.T) {
	t.Parallel()
	db, old := startNode(t), startOldServer(t, "0@busy T", "0@quiet T")
	db.cutOverAfter(old, func() { db.write("quiet", 1) }).has(`differ in 1 stream: ["quiet"]`)

	old.setLog("0@busy U", "0@quiet T")
	db.importFrom(t.Context(), old.host, func(o *Options) {
		o.onNote("comparing", func() { old.setLog("0@busy U", "0@quiet T", "1@busy T") })
	}).has(`"busy" differs: revision 0 is a different event`)
}
