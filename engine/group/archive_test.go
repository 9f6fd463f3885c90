//go:build integration

package group_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/enginetest"
	"github.com/firndb/firn/engine/group"
)

// withArchive runs a test on a group that parks an event after one attempt. The store keeps no
// page of its archive for long, and requests take some time.
func withArchive(t *testing.T, delay time.Duration, test func(*world, *enginetest.Bucket)) {
	synctest.Test(t, func(t *testing.T) {
		bucket := &enginetest.Bucket{Delay: delay}
		o := enginetest.Options{Settings: engine.Settings{LayerEvents: 4, Window: 1}, Bucket: bucket}
		test(newWorldIn(t, o, firn.Group{Name: "g", Category: "a", Unordered: true, MaxAttempts: 1, Lease: time.Second}), bucket)
	})
}

// archive moves all events that there are to the bucket.
func (w *world) archive() {
	for range 3 {
		w.append("other-1", 4)
	}
	synctest.Wait() // or the loop might read a layer into the cache after it has moved
	w.s.Archive()
}

// wantFirstAttempt acknowledges the next delivery, however long that takes.
func (w *world) wantFirstAttempt(u *group.Consumer, stream string) {
	w.t.Helper()
	ds, err := u.Next(w.t.Context(), 1)
	if err != nil || ds[0].Stream != stream || ds[0].Attempt != 1 || eventOf(w.t, ds[0].Stored).Type != "T" {
		w.t.Fatalf("%+v, %v; want the first attempt of %s", ds, err, stream)
	}
	w.settle(u, firn.Ack, ds...)
}

// An event that was given back is read again for its next delivery. That takes longer than the
// lease, and fails at first.
func TestDeliveryWaitsForTheArchive(t *testing.T) {
	t.Parallel()
	withArchive(t, 3*time.Second, func(w *world, bucket *enginetest.Bucket) {
		w.append("a-1", 1)
		first := w.join(1)
		w.settle(first, firn.GiveBack, w.next(first, 1)...)
		w.archive()
		bucket.SetAway(true)
		time.AfterFunc(time.Minute, func() {
			if err := w.c.Failure(); !engine.FromArchive(err) {
				w.t.Errorf("the group's failure is %v", err)
			}
			bucket.SetAway(false)
		})
		began := time.Now()
		if w.wantFirstAttempt(w.join(1), "a-1"); time.Since(began) < time.Minute {
			w.t.Error("the event was not read from the archive")
		}
		if err := w.c.Failure(); err != nil {
			w.t.Errorf("after the delivery: %v", err)
		}
	})
}

// A new leader needs the events that were open, and shows the group without them.
func TestGroupIsShownWithoutTheArchive(t *testing.T) {
	t.Parallel()
	withArchive(t, 0, func(w *world, bucket *enginetest.Bucket) {
		w.append("a-1", 1)
		w.append("a-2", 1)
		u := w.join(2)
		w.settle(u, firn.Ack, w.next(u, 2)[1])
		w.depose()
		w.archive()
		bucket.SetAway(true)
		w.lead()
		if info, err := w.c.Info(w.t.Context()); err != nil || info.Lag == 0 || info.Passed != w.created {
			w.t.Errorf("%+v, %v", info, err)
		}
		time.Sleep(time.Minute)
		if err := w.c.Failure(); !engine.FromArchive(err) {
			w.t.Errorf("the group's failure is %v", err)
		}
		bucket.SetAway(false)
		w.wantFirstAttempt(w.join(1), "a-1")
	})
}

// While the loop waits for a replayed event, answers are stored, and the group can be stopped.
func TestAnswersDoNotWaitForTheArchive(t *testing.T) {
	t.Parallel()
	const delay = 15 * time.Second
	withArchive(t, delay, func(w *world, _ *enginetest.Bucket) {
		w.append("a-1", 1)
		u := w.join(1)
		w.settle(u, firn.Park, w.next(u, 1)...)
		w.archive()
		w.append("a-2", 1)
		recent := w.next(u, 1)
		if _, err := w.c.Replay(w.t.Context(), firn.ParkedSelection{All: true}); err != nil || len(recent) != 1 {
			w.t.Fatal(recent, err)
		}
		time.Sleep(time.Millisecond) // the loop begins to wait
		began := time.Now()
		w.settle(u, firn.Ack, recent...)
		if w.depose(); time.Since(began) >= delay/2 {
			w.t.Errorf("answering and stopping took %v of virtual time", time.Since(began))
		}
		time.Sleep(10 * delay) // for the requests that nobody waits for
	})
}

// Whichever call waits for a hanging bucket, answers are stored, and Stop ends the call.
func TestHangingBucketDelaysNeitherAnswersNorStop(t *testing.T) {
	t.Parallel()
	const hang = 15 * time.Second
	type call func(ctx context.Context) error
	for name, prepare := range map[string]func(*world, *group.Consumer, group.Delivery) call{
		"a replay by id": func(w *world, u *group.Consumer, old group.Delivery) call {
			w.settle(u, firn.Park, old)
			return func(ctx context.Context) error {
				_, err := w.c.Replay(ctx, firn.ParkedSelection{ID: eventOf(w.t, old.Stored).ID})
				return err
			}
		},
		"a second delivery": func(w *world, u *group.Consumer, old group.Delivery) call {
			w.settle(u, firn.GiveBack, old)
			other := w.join(1)
			return func(ctx context.Context) error {
				_, err := other.Next(ctx, 1)
				return err
			}
		},
		"parking after an erasure": func(w *world, u *group.Consumer, old group.Delivery) call {
			w.erase("", w.appendSecret(old.Stream))
			return func(ctx context.Context) error {
				_, err := u.Settle(ctx, []firn.Settlement{{Token: old.Token, Outcome: firn.Park, Reason: "because"}})
				return err
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			withArchive(t, 0, func(w *world, bucket *enginetest.Bucket) {
				w.append("a-1", 1)
				w.append("a-2", 1)
				u := w.join(2)
				both := w.next(u, 2)
				call := prepare(w, u, both[0])
				w.archive()
				synctest.Wait()
				bucket.Delay = hang
				began, ended := time.Now(), make(chan error, 1)
				go func() { ended <- call(w.t.Context()) }()
				synctest.Wait()
				if len(ended) > 0 {
					w.t.Fatalf("the call has not waited for the bucket: %v", <-ended)
				}
				w.settle(u, firn.Ack, both[1])
				w.depose()
				if err := <-ended; err != nil && !errors.Is(err, errDeposed) {
					w.t.Error(err)
				}
				if took := time.Since(began); took >= hang {
					w.t.Errorf("answering and stopping took %v of virtual time", took)
				}
				time.Sleep(2 * hang) // for the requests that nobody waits for
			})
		})
	}
}
