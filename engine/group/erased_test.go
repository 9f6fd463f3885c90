//go:build integration

package group_test

import (
	"bytes"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/group"
	"github.com/firndb/firn/engine/record"
)

func (w *world) appendSecret(stream string) firn.Position {
	w.t.Helper()
	done, err := w.s.Append(w.t.Context(), firn.To(stream, firn.Any, firn.Draft{Type: "T", Data: []byte(`"secret"`), Tags: []string{"mail:a"}}))
	if err != nil {
		w.t.Fatal(err)
	}
	return done.Position
}

// erase replaces the data of events and drops their tags. It erases a stream as a whole, if given.
func (w *world) erase(whole string, positions ...firn.Position) {
	w.t.Helper()
	synctest.Wait()
	_, defined := w.s.Engine().Definitions(command.ClassUpcaster)
	item := &command.Erase{ID: firn.NewID(), Unchanged: firn.Any, Defined: defined, Type: []byte("$step"), Data: []byte("{}"), Subject: []byte("mail:a"), Tombstone: []byte(whole)}
	for _, p := range positions {
		r, err := w.s.Engine().RecordAt(w.t.Context(), p)
		if err != nil {
			w.t.Fatal(err)
		}
		e := eventOf(w.t, r)
		e.Data, e.Tags, e.Erased = []byte(`""`), nil, true
		item.Events = append(item.Events, command.Replacement{Stream: []byte(e.Stream), Record: record.Encode(&e)})
	}
	if r := w.s.Apply(item)[0]; r.Err != nil {
		w.t.Fatal(r.Err)
	}
}

// expect takes all that is due, and compares it with "STREAM TYPE", plus "secret" if it has that.
func (w *world) expect(u *group.Consumer, want ...string) []group.Delivery {
	w.t.Helper()
	all := w.next(u, 100)
	var got []string
	for _, d := range all {
		text := d.Stream + " " + eventOf(w.t, d.Stored).Type
		if bytes.Contains(d.Bytes, []byte("secret")) {
			text += " secret"
		}
		got = append(got, text)
	}
	if !slices.Equal(got, want) {
		w.t.Fatalf("delivered %q, want %q", got, want)
	}
	return all
}

func TestErasedInMemory(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, firn.Group{Name: "g", All: true})
		w.erase("", w.appendSecret("a"))
		w.appendSecret("b")
		w.expect(w.join(0), "a T", "b T secret")
	})
}

func TestErasedLosesItsTag(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, firn.Group{Name: "g", Match: firn.Match{{Tags: []string{"mail:a"}}}})
		w.erase("", w.appendSecret("a"))
		last := w.appendSecret("a")
		u := w.join(0)
		w.settle(u, firn.Ack, w.expect(u, "a T secret")...)
		if _, err := w.c.Wait(t.Context(), last); err != nil {
			t.Fatal(err)
		}
	})
}

func TestErasedAfterItWasTakenAhead(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, firn.Group{Name: "g", All: true, Unordered: true})
		erased := w.appendSecret("a")
		w.appendSecret("a")
		u := w.join(0)
		got := w.expect(u, "a T secret", "a T secret")
		w.erase("", erased)
		if due, err := u.StillDue(); err != nil || !slices.Equal(due, []firn.Token{got[1].Token}) {
			t.Fatalf("still due: %v, %v", due, err)
		}
		w.settle(u, firn.Skip, got[0])
		again := w.expect(u, "a T")
		if again[0].Attempt != 1 {
			t.Errorf("it comes as attempt %d", again[0].Attempt)
		}
		w.settle(u, firn.Skip, again...)
		w.expect(u)
	})
}

func TestReasonsOfErasedEvents(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, firn.Group{Name: "g", All: true})
		early, late := w.appendSecret("a"), w.appendSecret("b")
		w.appendSecret("c")
		u := w.join(0)
		got := w.expect(u, "a T secret", "b T secret", "c T secret")
		w.settle(u, firn.Park, got[0])
		w.erase("", early, late)
		if holder, _, err := w.s.Engine().HeldBy("g", "a"); err != nil || len(holder.Reason) > 0 {
			t.Errorf("the holder has the reason %q: %v", holder.Reason, err)
		}
		var logged []string
		w.fault = func(step *command.Settle) stepFault {
			for _, a := range step.Added {
				if len(a.Reason) > 0 {
					logged = append(logged, string(a.Stream))
				}
			}
			return stepFault{}
		}
		w.settle(u, firn.Park, got[1:]...)
		if _, err := w.c.Replay(t.Context(), firn.ParkedSelection{Stream: "a"}); err != nil {
			t.Fatal(err)
		}
		w.expect(u, "a T")
		if !slices.Equal(logged, []string{"c"}) {
			t.Errorf("the log has reasons for %q", logged)
		}
	})
}

func TestErasuresAreDelivered(t *testing.T) {
	t.Parallel()
	for i, g := range []firn.Group{{Stream: "s-1"}, {Category: "s", Types: []string{"T"}}, {Match: firn.Match{{Types: []string{"T"}}}}} {
		t.Run(fmt.Sprint(i), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				g.Name, g.Erasures = "g", true
				w := newWorld(t, g)
				p := w.appendSecret("s-1")
				u := w.join(0)
				first := w.expect(u, "s-1 T secret")
				w.erase("", p)
				w.expect(u) // it waits for the answer,
				w.settle(u, firn.RetryLater, first...)
				w.expect(u) // and for the retry, also under the next leader, which reads sealed layers
				for range 40 {
					w.change("s-1", firn.Metadata{Data: []byte("{}")})
				}
				w.restart()
				u = w.join(0)
				w.expect(u)
				time.Sleep(time.Second)
				w.settle(u, firn.Ack, w.expect(u, "s-1 T")...)
				w.settle(u, firn.RetryLater, w.expect(u, "$$s-1 $erased")...)
				w.erase("s-1")
				w.expect(u)
				time.Sleep(time.Second)
				w.settle(u, firn.Park, w.expect(u, "$$s-1 $erased")...)
				w.expect(u)
				if _, err := w.c.Replay(t.Context(), firn.ParkedSelection{All: true}); err != nil {
					t.Fatal(err)
				}
				w.settle(u, firn.Ack, w.expect(u, "$$s-1 $erased")...)
				w.settle(u, firn.Ack, w.expect(u, "$$s-1 $erased")...)
				w.expect(u)

				if _, err := w.c.Rewind(t.Context(), 0, false); err != nil {
					t.Fatal(err)
				}
				w.settle(u, firn.Ack, w.expect(u, "$$s-1 $erased")...)
				w.group.Erasures = false
				w.c.Update(w.group)
				synctest.Wait()
				w.expect(u)
			})
		})
	}
}

func TestErasureOvertakesParkedEvent(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, firn.Group{Name: "g", All: true, Erasures: true})
		p := w.appendSecret("a")
		u := w.join(0)
		got := w.expect(u, "a T secret")
		w.erase("", p)
		w.settle(u, firn.Park, got...)
		w.expect(u, "$$a $erased")
	})
}
