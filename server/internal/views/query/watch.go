package query

import (
	"context"
	"io"
	"iter"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/views/schema"
)

// watchRecheck is how often a watch confirms that its caller and its node may continue, and
// runs a query again that can change without an event.
const watchRecheck = 2 * time.Second

// Encoding is how a protocol writes the answers of a watch. Its values must be comparable: watches
// with equal ones share the bytes.
type Encoding interface {
	Encode(*firn.SQLResult) ([]byte, error)
}

// Watch yields the encoded answer to a query whenever it has changed. A reader is valid until yield
// returns, and holds no memory once it is read to its end. While the first answer takes longer than
// any query may, because it waits for its turn, a nil reader comes every two seconds.
//
// admit waits for the query's consistency, and returns the caller with today's permissions. It is
// called between each run and its delivery, so nobody gets what was appended after a suspension.
func (x *Executor) Watch(ctx context.Context, q firn.SQLQuery, encoding Encoding, admit func() (Caller, error)) iter.Seq2[io.Reader, error] {
	return func(yield func(io.Reader, error) bool) {
		w := &watcher{executor: x, query: q, key: newWatchKey(q, encoding), admit: admit, outcomes: make(chan outcome, 1)}
		if err := w.watch(ctx, yield); err != nil {
			yield(nil, err)
		}
	}
}

// watcher is one call of Watch.
type watcher struct {
	executor *Executor
	query    firn.SQLQuery
	key      watchKey
	admit    func() (Caller, error)
	outcomes chan outcome // gets one for each request

	// Only for the goroutine of the call.
	group *watchGroup
	has   digest // of the last answer that was delivered
}

// outcome is the result of a run for one watcher, who must close the answer.
type outcome struct {
	answer *spoolReader // nil if there is an error
	digest digest
	err    error
}

// watch returns nil if the caller wants no more answers.
func (w *watcher) watch(ctx context.Context, yield func(io.Reader, error) bool) error {
	all := &w.executor.watches
	if err := all.reserve(w.key); err != nil {
		return err
	}
	defer all.release(w.key)
	who, err := w.admit()
	if err != nil {
		return err
	}
	all.join(w, who)
	defer all.leave(w)
	begun := time.Now()
	recheck := time.NewTicker(watchRecheck)
	defer recheck.Stop()
	for more := true; more && err == nil; {
		select {
		case o := <-w.outcomes:
			more, err = w.deliver(o, yield)
		case <-recheck.C:
			_, err = w.readmit()
			if err == nil && w.has == (digest{}) && time.Since(begun) >= w.executor.timeMax {
				more = yield(nil, nil)
			}
		case <-w.executor.running.Done():
			err = schema.StoppedError()
		case <-ctx.Done():
			err = ctx.Err()
		}
	}
	return err
}

func (w *watcher) deliver(o outcome, yield func(io.Reader, error) bool) (more bool, _ error) {
	defer o.answer.close()
	if moved, err := w.readmit(); moved || err != nil {
		return true, err
	}
	if o.err != nil || !yield(o.answer, nil) {
		return false, o.err
	}
	w.has = o.digest
	w.group.requestNext(w)
	return true, nil
}

// readmit moves the watcher to another group if its permissions have changed.
func (w *watcher) readmit() (moved bool, _ error) {
	who, err := w.admit()
	if err != nil || who.SameRights(w.group.who) {
		return false, err
	}
	w.executor.watches.leave(w)
	w.executor.watches.join(w, who)
	return true, nil
}
