package server

import (
	"context"
	"errors"
	"io"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/internal/task"
	"github.com/firndb/firn/replication/raftlog"
)

// answerOffer says which tables of an image this node has.
func (m *machine) answerOffer(offer []byte, damaged bool) ([]byte, error) {
	if m.receiving.Load() {
		return nil, firn.Errorf(firn.ErrBusy, "this node is receiving another copy of the store; try again")
	}
	m.offered.Store(true)
	if damaged && !m.distrusted.Load() {
		if err := m.distrustTables(); err != nil {
			return nil, err
		}
	}
	if m.distrusted.Load() {
		return engine.AnswerOfferWithoutStore(m.fs, m.engine, offer)
	}
	return m.AnswerOffer(m.tableSums(), offer)
}

// distrustTables keeps the store's tables out of further images. The kept tables may be
// links to them.
func (m *machine) distrustTables() error {
	err := engine.DropKeptTables(m.fs, m.engine)
	m.distrusted.Store(err == nil)
	return err
}

// Receive stores an image in the engine's directory, beside the data in use.
func (m *machine) Receive(_ string, index, term uint64) (raftlog.Receiver, error) {
	r, w := io.Pipe()
	in := &incoming{PipeWriter: w, done: make(chan error, 1)}
	m.receiving.Store(true)
	go func() {
		info, err := engine.ReceiveImage(m.fs, m.engine, r)
		if err == nil && (info.Index != index || info.Term != term) {
			err = errOtherImage(info, index, term)
		}
		if err != nil && !errors.Is(err, errAborted) { // kept tables may be the cause, or fill the disk
			err = errors.Join(err, m.distrustTables())
		}
		m.receiving.Store(false)
		r.CloseWithError(err)
		in.done <- err
	}()
	return in, nil
}

// incoming is an image that is being received.
type incoming struct {
	*io.PipeWriter
	done chan error
}

// Finish returns once the image is verified and synced.
func (i *incoming) Finish() error {
	i.PipeWriter.Close()
	return <-i.done
}

// Abort discards the image. Its complete tables are kept for the next one.
func (i *incoming) Abort() {
	i.CloseWithError(errAborted)
	<-i.done
}

// keptTablesFor is how long the tables of an interrupted image wait for the next one.
const keptTablesFor = time.Hour

// keptTablesTask removes the tables of an interrupted image if no other image comes, or
// the disk is full.
func (n *Node) keptTablesTask() task.Task {
	const every = 10 * time.Second
	used := time.Now()
	expire := func(context.Context) error {
		r, err := n.current()
		if err != nil || r.images.receiving.Load() {
			used = time.Now()
			return nil
		}
		if r.images.offered.Swap(false) {
			used = time.Now()
		}
		if time.Since(used) < keptTablesFor && !r.raft.ShortOfSpace() {
			return nil
		}
		return engine.DropKeptTables(n.dir.fs, n.dir.sub(engineDir))
	}
	// Node task: Deletes the files of an interrupted copy of the store. If it fails: The files take up disk space.
	return task.Task{Name: "expire-copy", Step: task.Every(every, expire), Delay: every, Warning: "the files of an interrupted copy were not removed"}
}
