//go:build integration

package server

import (
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
)

// The clock of a node that is alone is a year ahead for longer than it doubts it, and
// is put right. Nothing that is younger than its maximal age is removed, neither then
// nor later, neither by hand nor by itself; and the node says what is wrong.
func TestClockWasAhead(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var ahead, slept atomic.Int64 // the clock, and the machine
		n, err := startAloneIn(Surroundings{
			FS:      vfs.NewMem(),
			Now:     func() time.Time { return time.Now().Add(time.Duration(ahead.Load() + slept.Load())) },
			Elapsed: func() time.Duration { return time.Duration(time.Now().UnixNano() + slept.Load()) },
		})
		if err == nil {
			err = n.awaitReady(t.Context())
		}
		if err != nil {
			t.Fatal(err)
		}
		defer n.Close()
		s := n.Store()
		must := func(err error) {
			t.Helper()
			if err != nil {
				t.Fatal(err)
			}
		}
		appendTo := func(stream string) error {
			_, err := s.Append(t.Context(), firn.To(stream, firn.Any, firn.Draft{Type: "T", Data: make([]byte, 1000)}))
			return err
		}
		junk, sessions := 0, firn.Position(0)
		scavenge := func(when string) {
			t.Helper()
			junk++
			stream := fmt.Sprint("junk-", junk)
			must(appendTo(stream))
			_, err := s.Change(t.Context(), stream, firn.Any, firn.Delete{})
			must(err)
			_, err = n.service.Scavenge(t.Context(), "", firn.NewID(), func(uint64, uint64) {})
			must(err)
			left := 0
			for _, err := range s.Read(t.Context(), firn.Query{Category: "session", Bound: firn.PositionPoint(sessions)}) {
				must(err)
				left++
			}
			if left != 3 {
				t.Errorf("%s, a scavenge has left %d of 3 events that are younger than a month", when, left)
			}
		}
		_, err = s.Change(t.Context(), firn.CategoriesStream, firn.Any, firn.Limits{Category: "session", MaxAge: 30 * 24 * time.Hour})
		must(err)
		for i := range 3 {
			must(appendTo(fmt.Sprint("session-", i)))
		}
		sessions, _, err = s.Head(t.Context(), firn.Consistency{})
		must(err)
		if w := (host{n}).Warnings(); len(w) > 0 {
			t.Errorf("warnings at the beginning: %q", w)
		}

		ahead.Store(int64(365 * 24 * time.Hour))
		if err := appendTo("other-1"); !errors.Is(err, firn.ErrUnavailable) || !strings.Contains(err.Error(), "clock jumped") {
			t.Errorf("an append after the jump: %v", err)
		}
		time.Sleep(3 * time.Second) // the clock is looked at each second
		slept.Add(int64(11 * time.Minute))
		time.Sleep(3 * time.Second)
		must(appendTo("other-1"))
		scavenge("with the clock ahead")

		ahead.Store(0)
		must(appendTo("other-1"))
		if w := strings.Join((host{n}).Warnings(), "\n"); !strings.Contains(w, "the store's time is 87") {
			t.Errorf("warnings with the store ahead: %q", w)
		}
		scavenge("with the clock put right")
		must(appendTo("junk-0"))
		_, err = s.Change(t.Context(), "junk-0", firn.Any, firn.Delete{})
		must(err)
		slept.Add(int64(3 * time.Hour))
		time.Sleep(10 * time.Second) // it scavenges by itself
		scavenge("three hours later")
		slept.Add(int64(31 * 24 * time.Hour))
		if could, err := n.service.Scavengeable(t.Context(), func(uint64, uint64) {}); err != nil || could.Events != 3 {
			t.Errorf("a month later %d events could be removed (%v), want the three that are too old by then", could.Events, err)
		}
	})
}
