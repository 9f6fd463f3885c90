//go:build integration

package constraints_test

import (
	"context"
	"errors"
	"log/slog"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/server/internal/unique"
	"github.com/firndb/firn/snapshot"
)

func (l *leader) ReadIndex(context.Context) error { return nil }
func (l *leader) ShortOfSpace() bool              { return false }

// unbuiltClaims has an index whose task never runs.
func (l *leader) unbuiltClaims() *unique.Claims {
	return unique.NewClaims(unique.New(unique.Options{
		Engine: l.store.Engine(), Log: l, Disk: unique.Disk{FS: vfs.NewMem()}, Now: time.Now, Logger: slog.New(slog.DiscardHandler),
		Sources: func() ([]unique.Source, firn.Position) { return nil, 1 },
	}))
}

func TestClaimsAreUnavailableUntilTheIndexIsBuilt(t *testing.T) {
	l := newLeader(t, 0)
	stored := book(3, 100)
	l.want(l.start(stored), nil)
	fold, err := snapshot.Parse([]byte(`{fold: account, category: account, on: {}, unique: {large: select(. >= 100)}}`), firn.BinaryNumbers)
	if err != nil {
		t.Fatal(err)
	}
	l.invariants.Store(fold)

	claim, behind, retry := l.start(book(1, 100)), l.start(book(1, 1)), l.start(stored)
	l.want(l.start(book(2, 1)), nil)
	l.want(behind, nil)
	select {
	case err := <-claim:
		if !errors.Is(err, firn.ErrUnavailable) {
			t.Errorf("the claim gets %v", err)
		}
	default:
		t.Error("a later append to its stream has overtaken the claim")
	}
	l.want(retry, nil)
	if writes := l.item(book(1, 1)).Writes; !l.Stalls(writes) || l.Stalls([]command.Write{{Stream: []byte("other-1"), Records: writes[0].Records}}) {
		t.Error("schedules must wait for the index only in its category")
	}

	waiting := l.start(book(4, 100))
	l.want(l.start(book(2, 1)), nil)
	l.Close()
	l.want(waiting, firn.ErrUnavailable)
}

func TestStreamThatIsExpectedToBeNewIsNotLoaded(t *testing.T) {
	l := newLeader(t, 0)
	open := func(amount int) firn.Write { return firn.To("account-1", firn.None, book(1, amount).Drafts...) }
	l.want(l.start(open(5)), nil)
	if loads := l.loads.Load(); loads != 0 {
		t.Errorf("%d loads", loads)
	}
	l.ForgetAll()
	wrong, debit := l.start(open(100)), l.start(book(1, -6))
	l.want(wrong, firn.ErrConflict)
	l.want(debit, firn.ErrInvalid)
	l.want(l.start(book(1, -5)), nil)
}
