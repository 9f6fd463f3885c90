//go:build integration && released

package promises

import (
	"fmt"
	"slices"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/internal/testing/testenv"
)

// retryWindow is the number of last events that a kept store does not archive. It must hold all
// that are appended after fillArchive, because [uses] repeats the first of them. It is a multiple of
// the distance between snapshots.
const retryWindow = 200

// fillArchive gives a new store a layer that may be archived, with tags and personal data. It also
// leaves snapshots that stand for scavenged events.
func fillArchive(t *testing.T, db *client.Client) {
	t.Helper()
	f, ctx := filler{db, t}, t.Context()
	f.must(f.Define(ctx, firn.UpcasterDefinition, "members", []byte(`upcaster: members
category: loan
tags: [{type: Lent, key: member, value: /member}]
personal: [{type: Lent, subject: member, replace: {/name: ""}}]
`), firn.None))
	f.must(f.Define(ctx, firn.ViewDefinition, "loans", []byte("view: loans\ncategory: loan\ncolumns: {member: text, name: text, fee: decimal}\n"), firn.None))
	for _, member := range []string{"1", "2", "3"} {
		f.lend("loan-old"+member, member)
	}
	f.must(f.Scavenge(ctx, firn.NewID(), nil)) // seals the layer

	f.must(f.Define(ctx, firn.FoldDefinition, "stock", []byte("fold: stock\ncategory: stock\ninitial: {sold: 0}\non: {Sold: .sold += 1}\n"), firn.None))
	sold := firn.Draft{Type: "Sold", Data: []byte("{}")}
	f.must(f.Append(ctx, firn.To(scavengedStream, firn.None, slices.Repeat([]firn.Draft{sold}, retryWindow)...)))
	var newest firn.Revision
	testenv.Await(t, "a snapshot of the declared fold", func() bool {
		f.must(f.State(ctx, firn.StateQuery{Stream: scavengedStream}))
		for s, err := range f.Snapshots(ctx, scavengedStream) {
			f.must(nil, err)
			newest = s.Revision
		}
		return newest == retryWindow-1
	})
	loaded, err := f.Load(ctx, firn.LoadQuery{Stream: scavengedStream, Fold: keptFold, Version: keptVersion})
	f.must(nil, err)
	for _, err := range loaded.Events {
		f.must(nil, err)
	}
	f.must(nil, f.SaveSnapshot(ctx, firn.Snapshot{
		Stream: scavengedStream, Fold: keptFold, Version: loaded.Version, Revision: newest, State: fmt.Appendf(nil, `{"n":%d}`, newest+1),
	}))
	f.must(f.Append(ctx, firn.To(scavengedStream, firn.Any, sold)))
	f.must(f.Change(ctx, scavengedStream, firn.Any, firn.Truncate{Before: newest + 1}))
	f.must(f.Scavenge(ctx, firn.NewID(), nil))
}

// fillVersion4 erases a stream and the member called round, who has an archived event and a new one.
// The files are not purged, so a later release has that left to do.
func fillVersion4(t *testing.T, db *client.Client, round string) {
	t.Helper()
	f, ctx := filler{db, t}, t.Context()
	f.lend("loan-new"+round, round)
	f.lend("loan-gone"+round, "4")
	f.must(f.Erase(ctx, firn.EraseRequest{Subject: "member:" + round}))
	f.must(f.Erase(ctx, firn.EraseRequest{Stream: "loan-gone" + round}))
	refusesArchivedTag(t, db) // leaves a "searched" command in the log
}

func (f *filler) lend(stream, member string) {
	f.t.Helper()
	data := fmt.Appendf(nil, `{"member":%q,"name":"name of %[1]s","fee":1.10}`, member)
	f.must(f.Append(f.t.Context(), firn.To(stream, firn.None, firn.Draft{Type: "Lent", Data: data, Tags: []string{"book:" + stream}})))
}
