package raftlog

import (
	"errors"
	"runtime"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/diskfs"
	"github.com/firndb/firn/internal/syserr"
)

// fail makes the log fail. It returns the first error that was passed to fail.
// All methods return this error from now on.
func (l *Log) fail(err error) error {
	l.failOnce.Do(func() {
		l.failure = l.word(err)
		close(l.dead)
		if l.opened.Load() {
			go l.opts.OnFatal(l.failure)
		}
	})
	return l.failure
}

// word converts an error to a *firn.Error that explains the failure.
func (l *Log) word(err error) *firn.Error {
	var known *firn.Error
	switch {
	case errors.As(err, &known):
		return known
	case syserr.Is(err, syserr.NoSpace):
		return firn.Errorf(firn.ErrNoSpace, "the disk with the Raft log in %s is full: %v; free disk space and restart the node", l.dir, err)
	case !l.opened.Load() && !diskfs.Refused(err):
		return l.damaged("%v", err)
	}
	return firn.Errorf(firn.ErrUnavailable, "the Raft log in %s cannot continue: %v", l.dir, err)
}

// alive returns the failure, if there was one.
func (l *Log) alive() error {
	select {
	case <-l.dead:
		return l.failure
	default:
		return nil
	}
}

// endCaller ends the calling goroutine if it belongs to Raft, because Raft
// would panic after the error and end the process. See the package comment.
func (l *Log) endCaller() {
	if l.running.Load() {
		runtime.Goexit()
	}
}
