//go:build integration

package service

import (
	"testing"

	"github.com/firndb/firn"
)

func offerOf(stream string, revision, bytes int) madeSnapshot {
	return madeSnapshot{Snapshot: firn.Snapshot{Stream: stream, Revision: firn.Revision(revision), State: make([]byte, bytes)}}
}

func takeAll(o *offers) (all []madeSnapshot) {
	for batch := o.take(); len(batch) > 0; batch = o.take() {
		all = append(all, batch...)
	}
	return all
}

func TestTheNewestOfferIsSavedFirst(t *testing.T) {
	for _, c := range []struct{ events, stateBytes, least, most int }{
		{100_000, 20, 1000, 1000},
		{1_000_000, 20, snapshotsKept, 3 * snapshotsKept},
		{100_000, 1 << 20, 14, 14},
	} {
		o, state := newOffers(nil), make([]byte, c.stateBytes)
		for revision := 99; revision < c.events; revision += 100 {
			s := offerOf("account-1", revision, 0)
			s.State = state
			o.add(s)
		}
		o.add(offerOf("account-2", 99, c.stateBytes))
		all := takeAll(o)
		if int(all[0].Revision) != c.events-1 || all[1].Stream != "account-2" {
			t.Errorf("%+v: the first are at revision %d, and for %s", c, all[0].Revision, all[1].Stream)
		}
		if n := len(all) - 1; n < c.least || n > c.most || o.bytes != 0 {
			t.Errorf("%+v: %d snapshots are saved, and %d bytes are left", c, n, o.bytes)
		}
	}
}

func TestDroppedOffersAreNotSaved(t *testing.T) {
	o := newOffers(nil)
	for _, s := range []madeSnapshot{offerOf("account-1", 99, 1), offerOf("account-2", 99, 2), offerOf("account-1", 199, 3)} {
		o.add(s)
	}
	o.drop(func(stream string) bool { return stream == "account-1" })
	if all := takeAll(o); len(all) != 1 || all[0].Stream != "account-2" {
		t.Errorf("saved %+v", all)
	}
}
