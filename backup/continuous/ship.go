package continuous

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/sleep"
)

const (
	hurriedPause = 50 * time.Millisecond
	retryMax     = 5 * time.Second
)

// ship uploads new entries until ctx ends.
func (l *lead) ship(ctx context.Context) {
	var body []byte
	erasures := &erasureShipper{lead: l}
	for pause := l.Every; ctx.Err() == nil; {
		begun := time.Now()
		l.sample()
		l.mu.Lock()
		marks, hurried, diverged := slices.Clone(l.marks), begun.Before(l.hurryUntil), l.diverged
		l.mu.Unlock()
		err := diverged
		if err == nil { // first, so that the bucket has every erasure that is in its log
			err = erasures.ship(ctx)
		}
		for err == nil && len(marks) > 0 {
			body, marks, err = l.uploadNext(ctx, body[:0], marks)
		}
		switch {
		case l.note(ctx, shipping, err) != nil:
			pause = longer(pause, retryMax)
		case hurried:
			pause = min(l.Every, hurriedPause)
		default:
			pause = l.Every
		}
		select {
		case <-time.After(pause - time.Since(begun)):
		case <-l.hurried:
		case <-ctx.Done():
		}
	}
}

// uploadNext uploads one object, up to the last mark that fits, and returns the marks after it.
func (l *lead) uploadNext(ctx context.Context, body []byte, marks []mark) (_ []byte, left []mark, err error) {
	uploaded, _ := l.KeepFrom()
	o, chain, size := logObject{first: uploaded + 1}, uint64(0), 0
	body = l.store.beginLog(body)
	for index := o.first; len(marks) > 0 && len(body) < objectBytes; index++ {
		e, isCommand, err := l.replica.Command(index)
		if errors.Is(err, firn.ErrNotFound) {
			l.skipGap(o.first)
			return body, nil, nil
		} else if err != nil {
			return body, nil, err
		}
		if !isCommand {
			continue
		}
		body = appendEntry(body, &e)
		if m := marks[0]; m.Index == index {
			o.marked, o.position, o.micros, chain, marks = true, m.Position, record.Micros(m.Time), m.Chain, marks[1:]
		} else if o.marked {
			continue // the object ends at the mark before, unless it reaches the next
		}
		o.last, size = index, len(body)
	}
	if err := l.store.putLog(ctx, &o, body[:size], chain); err != nil {
		return body, nil, err
	}
	o.modified = l.Now()
	l.change(func() {
		l.report.Uploaded = o.last
		if l.known.add(o); l.meanwhile != nil {
			l.meanwhile.add(o)
		}
	})
	wake(l.woken)
	return body, marks, nil
}

// skipGap continues at the present, after entries that the Raft log has not kept: the disk was
// short of space, a purge has removed them, or the backup was switched off.
func (l *lead) skipGap(from uint64) {
	to := l.Engine.Mark().Index
	l.Logger.Warn("the backup to the bucket has a gap, and continues with a new base", "first_index", from, "last_index", to)
	l.change(func() { l.report.Uploaded = to })
	wake(l.woken)
}

// awaitUpload waits until the bucket has what is applied now, unless it has trouble.
func (l *lead) awaitUpload(ctx context.Context) error {
	index := l.Engine.Mark().Index
	for l.hurry(); ; {
		l.mu.Lock()
		done, trouble, leads := l.begun && l.report.Uploaded >= index, l.troubles[shipping], l.lead == l
		l.mu.Unlock()
		switch {
		case done:
			return nil
		case trouble != "":
			return firn.Errorf(firn.ErrUnavailable, "%s", trouble)
		case !leads:
			return errNotLeading
		}
		if err := sleep.For(ctx, hurriedPause/10); err != nil {
			return err
		}
	}
}

var errNotLeading = firn.Errorf(firn.ErrUnavailable, "this node no longer leads; try again")
