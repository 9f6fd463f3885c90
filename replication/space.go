package replication

import (
	"fmt"
	"strings"
	"sync/atomic"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
)

// space watches the free space of the disk, so that a full disk is never first
// noticed by a write that fails.
//
//	free space                 what the node does
//	above twice the reserve    everything
//	below the reserve          appends are refused, commands that free space are not.
//	                           A leader hands leadership on; a follower leaves Raft, as
//	                           long as the voters that have space are a majority
//	below half the reserve     it can be read, and views can be deleted: unlike a
//	                           scavenge, that frees space without writing much first
//
// Between the reserve and twice the reserve, the node does what it did before.
type space struct {
	// set by Open, then only read
	probe       func() (uint64, error)
	reserve     uint64
	viewBytes   func() uint64
	keepBallast func(bool)

	free    atomic.Uint64
	full    atomic.Bool                // below the reserve
	crowded atomic.Pointer[firn.Error] // set if too few voters have space for appends

	largeViews  atomic.Uint64 // their bytes; 0 if deleting them would hardly help
	ballastGone atomic.Bool
}

// The free bytes that decide whether a view can be deleted below half the reserve.
const (
	deleteViewBytesMin = 1 << 20
	dropBallastBytes   = 32 << 20  // a new file of the log, and a step of removing the rows
	takeBallastBytes   = 128 << 20 // above twice the reserve
)

// viewsAdvice ends a refusal. It names no view, because the caller may have no right to know it.
func (s *space) viewsAdvice() string {
	bytes := s.largeViews.Load()
	if bytes == 0 {
		return ""
	}
	return fmt.Sprintf(". Views take %d bytes on this node: firn view list shows their sizes, and firn view delete still works", bytes)
}

// makeRoomToDeleteView gives up the ballast if necessary, and reports whether the log can be written.
func (s *space) makeRoomToDeleteView() bool {
	free, err := s.probe()
	if err == nil && free < dropBallastBytes && s.keepBallast != nil {
		s.keepBallast(false)
		s.ballastGone.Store(true)
		free, err = s.probe()
	}
	return err == nil && free >= deleteViewBytesMin
}

func (s *space) err() *firn.Error {
	if s.exhausted() {
		return firn.Errorf(firn.ErrNoSpace, "this node's disk has %d bytes free, less than half of the %d that it keeps in reserve, so it refuses appends and deletes; nothing was done. Free disk space, or start the node with a smaller --disk-reserve, then delete and scavenge%s", s.free.Load(), s.reserve, s.viewsAdvice())
	}
	return firn.Errorf(firn.ErrNoSpace, "this node's disk has %d bytes free and keeps %d in reserve, so it refuses appends; nothing was done. Free disk space: delete, truncate and scavenge work while %d bytes are free, and appends resume above %d%s", s.free.Load(), s.reserve, s.reserve/2, 2*s.reserve, s.viewsAdvice())
}

// ample reports whether there is room for more than usual: above twice the
// reserve, or not known, because the file system does not say how much is free.
func (s *space) ample() bool {
	free := s.free.Load()
	return s.probe == nil || free >= 2*s.reserve || free == 0 && !s.full.Load()
}

// exhausted reports whether there is no space even for what frees space.
func (s *space) exhausted() bool { return s.full.Load() && s.free.Load() < s.reserve/2 }

// refuses returns an error if there is no space for appends: on this node's disk, or
// on those of a majority.
func (s *space) refuses() *firn.Error {
	if s.full.Load() {
		return s.err()
	}
	return s.crowded.Load()
}

// refusesItem returns an error if there is no space for an item.
func (s *space) refusesItem(item []byte) error {
	err := s.refuses()
	if err == nil || command.FreesSpace(item) && !s.exhausted() {
		return nil
	}
	if command.DeletesView(item) && s.makeRoomToDeleteView() {
		return nil
	}
	return err
}

// look reads the free space, and reports whether full has changed.
func (s *space) look() (changed bool, err error) {
	if s.probe == nil {
		return false, nil
	}
	free, err := s.probe()
	if err != nil {
		return false, err
	}
	s.free.Store(free)
	if s.viewBytes != nil {
		bytes := s.viewBytes()
		if bytes < s.reserve/10 {
			bytes = 0
		}
		s.largeViews.Store(bytes)
	}
	if free >= 2*s.reserve+takeBallastBytes && s.ballastGone.Swap(false) {
		s.keepBallast(true)
	}
	full := s.full.Load()
	switch {
	case !full && free < s.reserve:
		s.full.Store(true)
	case full && free >= 2*s.reserve:
		s.full.Store(false)
	default:
		return false, nil
	}
	return true, nil
}

// canHelpToDelete reports whether a full node can store the commands that would give it room.
func (s *space) canHelpToDelete() bool {
	return !s.exhausted() || s.largeViews.Load() > 0 && s.makeRoomToDeleteView()
}

// watchSpace reads the free space, and opens or closes the gate.
func (n *Node) watchSpace() {
	changed, err := n.space.look()
	if err != nil {
		n.log.Warn("cannot read the free disk space", "error", err)
	}
	full := n.space.full.Load()
	if changed {
		n.log.Warn("free disk space crossed a threshold", "bytes", n.space.free.Load(), "reserve", n.space.reserve, "too_little", full)
	}
	needed := n.judgeSpace()
	_, leads := n.leading()
	stays := !full || leads || needed && n.space.canHelpToDelete()
	if !stays {
		n.transport.bar(gateSpace)
	} else if !full || needed {
		n.transport.admit(gateSpace)
	}
}

// judgeSpace finds out whether there is a majority only together with voters whose
// disks are full. Then appends are refused everywhere, and needed reports whether
// this node is one of those voters: without them, nothing could be deleted either.
func (n *Node) judgeSpace() (needed bool) {
	voters, roomy := 0, 0
	var full []string
	for _, s := range n.members() {
		if s.Suffrage != voter {
			continue
		}
		voters++
		id := string(s.ID)
		own := id == n.o.ID
		p := n.exchange.peer(id)
		switch {
		case own && n.space.full.Load(), !own && p.up && p.report.Full:
			full = append(full, id)
			needed = needed || own
		case own || p.up:
			roomy++
		}
	}
	majority := voters/2 + 1
	if roomy >= majority || n.exchange.rounds.Load() == 0 {
		n.space.crowded.Store(nil)
		return false
	}
	if roomy+len(full) < majority { // there is no majority at all
		n.space.crowded.Store(nil)
		return needed
	}
	n.space.crowded.Store(firn.Errorf(firn.ErrNoSpace, "appends are refused, because the disks of too many nodes are full (%s); nothing was done. Free disk space: delete, truncate and scavenge still work%s", strings.Join(full, ", "), n.space.viewsAdvice()))
	return needed
}
