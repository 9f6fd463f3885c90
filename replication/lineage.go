package replication

import (
	"context"
	"encoding/binary"
	"fmt"
	"slices"
	"sync/atomic"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testing/planted"
	"github.com/firndb/firn/replication/raftlog"
)

// An older copy of a directory has the right ids, but has forgotten votes and entries. Only the
// others can notice that. So each start of a directory has a number and a random mark, and members
// durably record each other's last starts, with the term and the commit index that each has reached.
// A node that is shown a start which it does not remember, or an index which its log did not have,
// is outdated (outdated.go).

// start identifies one run of a directory.
type start struct {
	Number uint64 `json:"n"`
	Mark   uint32 `json:"m"`
}

// sighting is how far a member was seen to get in one run.
type sighting struct {
	start
	Term   uint64 `json:"t"`
	Commit uint64 `json:"c"`
}

// sightings are the last runs of a member's directory, the newest first. One would not do: it is
// replaced by the run that must be shown it, and that answer may be lost. They outlast the member's
// removal, or old snapshots of removed members could elect a leader.
type sightings struct {
	Disk firn.ID     `json:"disk"`
	Runs [3]sighting `json:"runs"`
}

// lineage is what a directory knows about its own starts.
type lineage struct {
	// Set by load, then only read.
	log  *raftlog.Log
	now  start
	term uint64 // at this start
	last uint64 // the last index at this start

	writing chan struct{} // held during a change; a mutex would stop virtual time
	record  atomic.Pointer[lineageRecord]
}

type lineageRecord struct {
	Number   uint64   `json:"number"`
	Marks    []uint32 `json:"marks"`              // of the last starts, the newest first
	Noted    []uint32 `json:"noted,omitempty"`    // of sightings that have made this node outdated already
	Outdated string   `json:"outdated,omitempty"` // why it is outdated; "": it is not
	Stays    bool     `json:"stays,omitempty"`    // it has tried to move while it was outdated
}

const marksMax = 64

var (
	nameLineage   = []byte("FirnLineage")
	nameSightings = []byte("FirnSightings")
)

// load records this start.
func (l *lineage) load(log *raftlog.Log, process firn.ID) (err error) {
	l.log, l.writing = log, make(chan struct{}, 1)
	var r lineageRecord
	if err := loadRecord(log, nameLineage, &r); err != nil {
		return err
	}
	if l.term, err = log.GetUint64(nameTerm); err != nil {
		return err
	}
	last, err := lastEntry(log)
	if err != nil {
		return err
	}
	l.now, l.last = start{r.Number + 1, binary.BigEndian.Uint32(process[12:])}, last.Index
	l.record.Store(&r)
	return l.change(func(r *lineageRecord) { r.Number, r.Marks = l.now.Number, withMark(r.Marks, l.now.Mark) })
}

func withMark(marks []uint32, mark uint32) []uint32 {
	return append([]uint32{mark}, marks[:min(len(marks), marksMax-1)]...)
}

// change returns once the changed record is on disk.
func (l *lineage) change(edit func(*lineageRecord)) error {
	l.writing <- struct{}{}
	defer func() { <-l.writing }()
	next := *l.record.Load()
	edit(&next)
	l.log.SetLater(nameLineage, encode(next))
	if err := l.log.WriteLater(); err != nil {
		return err
	}
	l.record.Store(&next)
	return nil
}

// lacks says what a sighting has that this directory had not at its start, or returns "".
func (l *lineage) lacks(s sighting) string {
	r := l.record.Load()
	if s.Number == 0 || s.start == l.now || slices.Contains(r.Noted, s.Mark) {
		return ""
	}
	age := l.now.Number - s.Number
	switch {
	case s.Number >= l.now.Number, age < uint64(len(r.Marks)) && r.Marks[age] != s.Mark:
		return "a later start"
	case s.Commit > l.last:
		return fmt.Sprintf("index %d, where its log ended at %d", s.Commit, l.last)
	case s.Term > l.term:
		return fmt.Sprintf("term %d, where it had term %d", s.Term, l.term)
	}
	return ""
}

// checkOwnAge compares this directory with what another node has seen of it.
func (n *Node) checkOwnAge(witness *report, seen sightings) {
	if seen.Disk != n.admission.disk || planted.Is(planted.OlderDiskVotes) {
		return
	}
	for _, s := range seen.Runs {
		if what := n.lineage.lacks(s); what != "" {
			n.becomeOutdated(witness, s, what)
		}
	}
}

// hasChecked reports whether this node has compared its directory with another node's sightings, and
// may act. Only then does that node record its run. A copy that is refused would otherwise make the
// newest directory look outdated.
func (n *Node) hasChecked(id string) bool {
	f := n.outdated.floor.Load()
	return n.trust.get(id).level != trustNone && n.failure() == nil && (f == nil || f.isKnown)
}

// confirmRun repeats a first question, so that the member records this run at once.
func (n *Node) confirmRun(ctx context.Context, m member, q question) {
	if !q.Report.Checked && n.hasChecked(m.ID) {
		q.Report.Checked = true
		_, _ = n.askMember(ctx, m.ID, callStatus, encode(q)) // the next exchange says it too
	}
}

// noteSighting records a member's run. A new one is on disk on return.
func (n *Node) noteSighting(r *report) {
	if _, isMember := n.member(r.ID); !isMember || !r.Checked {
		return
	}
	known := n.sightings.get(r.ID)
	update := n.sightings.updateLater
	if known.Runs[0].start != r.Start {
		update = n.sightings.update
	}
	update(func(all map[string]sightings) {
		s := all[r.ID]
		if s.Disk != r.Disk {
			s = sightings{Disk: r.Disk}
		}
		if s.Runs[0].start != r.Start {
			copy(s.Runs[1:], s.Runs[:])
			s.Runs[0] = sighting{start: r.Start}
		}
		run := &s.Runs[0]
		run.Term, run.Commit = max(run.Term, r.Term), max(run.Commit, r.Commit)
		all[r.ID] = s
	})
}
