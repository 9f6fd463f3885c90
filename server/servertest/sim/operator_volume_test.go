//go:build integration

package sim

import (
	"context"
	"errors"
	"log/slog"
	"math/rand/v2"
	"os"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/replication/raftlog"
)

// volume is a disk, and what the operator knows of it.
type volume struct {
	number  int
	history int // the operator's own count, so that nodes cannot confuse it
	disk    *disk
	applied []applied    // events that a node has shown from this disk, which must stay on it
	stored  map[int]bool // cache of read, while no node runs on it
}

// applied is an event that a node has applied.
type applied struct {
	serial   int
	position firn.Position
	seen     time.Time
}

// commitWindow is how long a node may take to record on its disk that an entry is committed.
const commitWindow = 3 * time.Second

func (s *site) newVolume(history int) *volume {
	return s.shelve(&volume{history: history, disk: newDisk()})
}

func (s *site) shelve(v *volume) *volume {
	s.names++
	v.number = s.names
	s.volumes = append(s.volumes, v)
	return v
}

// copyOf copies a machine's disk. While the node runs, that is a snapshot.
func (s *site) copyOf(m *machine) *volume {
	v := s.shelve(&volume{history: m.volume.history, disk: m.volume.disk, applied: slices.Clone(m.volume.applied)})
	if m.life == nil {
		v.disk = v.disk.crash(100, s.random)
	} else {
		v.crash(pick(s.random, []int{0, 100}), s.random)
	}
	s.trace.add("the disk of %v is copied to disk %d", m, v.number)
	return v
}

// destroy wipes the disks of machines that are down.
func (s *site) destroy(machines ...*machine) {
	s.checkDisks() // it excuses no earlier loss
	for _, m := range machines {
		s.trace.add("the disk of %v is destroyed", m)
		s.volumes = slices.DeleteFunc(s.volumes, func(v *volume) bool { return v == m.volume })
	}
	s.hasDestroyed = true
}

// crash leaves what was synced, and so many percent of the rest.
func (v *volume) crash(kept int, random *rand.Rand) {
	v.disk, v.stored = v.disk.crash(kept, random), nil
	v.applied = slices.DeleteFunc(v.applied, func(a applied) bool { return time.Since(a.seen) < commitWindow })
}

// follow notes the events that a node has applied since the last call.
func (v *volume) follow(l *life) {
	q := firn.Query{All: true, Consistency: firn.Consistency{Local: true}}
	if len(v.applied) > 0 {
		q.From = firn.PositionPoint(v.applied[len(v.applied)-1].position + 1)
	}
	for event, err := range l.node.Store().Read(l.ctx, q) {
		if err != nil {
			return // it is starting, or takes no calls
		}
		for _, serial := range serialsIn(event.Data) {
			v.applied = append(v.applied, applied{serial, event.Position, time.Now()})
		}
	}
}

func (v *volume) hasApplied(a ack) bool {
	i, found := slices.BinarySearchFunc(v.applied, a.position, func(e applied, p firn.Position) int { return int(e.position) - int(p) })
	return found && v.applied[i].serial == a.serial
}

// read returns the events that a power cut now would leave in the store or in the Raft log.
func (v *volume) read() (stored map[int]bool, err error) {
	fs, stored := v.disk.crash(0, nil), map[int]bool{}
	note := func(b []byte) {
		for _, serial := range serialsIn(b) {
			stored[serial] = true
		}
	}
	logDir, storeDir := fs.PathJoin(dataDir, "raft"), fs.PathJoin(dataDir, "engine")
	if _, err := fs.Stat(logDir); errors.Is(err, os.ErrNotExist) {
		return stored, nil
	}
	quiet := slog.New(slog.DiscardHandler)
	log, err := raftlog.Open(logDir, raftlog.Options{FS: fs, Logger: quiet, SegmentBytes: 64 << 10, OnFatal: func(error) {}})
	if err != nil {
		return nil, err
	}
	defer log.Close()
	first, err := log.FirstIndex()
	if err != nil {
		return nil, err
	}
	last, err := log.LastIndex()
	if err != nil {
		return nil, err
	}
	for i := max(first, 1); i <= last; i++ {
		entry, err := log.Entry(i)
		if err != nil {
			return nil, err
		}
		note(entry.Data)
	}
	if _, _, received := log.Received(); !received { // as a node does when it starts
		if err := engine.DropImage(fs, storeDir); err != nil {
			return nil, err
		}
	}
	store, err := engine.Open(storeDir, engine.Options{FS: fs, CacheBytes: 1 << 20, Logger: quiet})
	if err != nil {
		return nil, err
	}
	defer store.Close()
	head, _ := store.Head()
	for p := firn.Position(1); p <= head; p++ {
		record, err := store.RecordAt(context.Background(), p)
		if err != nil {
			return nil, err
		}
		note(record.Bytes)
	}
	return stored, nil
}
