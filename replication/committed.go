package replication

import (
	"encoding/binary"
	"errors"
	"hash/crc32"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/hashicorp/raft"

	"github.com/firndb/firn/replication/raftlog"
)

// committed remembers which entries this node has known to be committed. Raft forgets that at each
// start, and the machine after a crash. In a correct cluster those entries never change. They can,
// if a majority has lost entries or runs on copied disks; conflict.go says what the node does then.
type committed struct {
	log *raftlog.Log // set by load

	mu    sync.Mutex // held during a change, so that the log gets the values in their order
	index atomic.Uint64
	terms atomic.Pointer[[]termStart] // see terms.go; never modified
	tip   atomic.Pointer[tip]         // the last result of newest; never nil
}

// entryID names an entry of the log.
type entryID struct {
	Index uint64 `json:"i"`
	Term  uint64 `json:"t"`
}

// isBefore is Raft's order of logs, by their last entries.
func (a entryID) isBefore(b entryID) bool {
	return a.Term < b.Term || a.Term == b.Term && a.Index < b.Index
}

// excludes reports whether no log can have both entries, because terms never decrease in a log.
func (a entryID) excludes(b entryID) bool {
	return a.Index <= b.Index && a.Term > b.Term || a.Index >= b.Index && a.Term < b.Term
}

// tip is a node's newest committed entry. Index and term do not identify it: clusters that run on
// copies of the same disks reach the same terms.
type tip struct {
	entryID
	Digest uint32 `json:"d,omitempty"` // 0: the entry was trimmed
}

const digestBytes = 1024 // a command begins with its time, in microseconds

var nameCommitted = []byte("FirnCommitted")

func (c *committed) load(log *raftlog.Log, applied uint64) error {
	c.log = log
	c.tip.Store(new(tip))
	var terms []termStart
	if err := loadRecord(log, nameTerms, &terms); err != nil {
		return err
	}
	c.terms.Store(&terms)
	stored, err := log.GetUint64(nameCommitted)
	if err != nil {
		return err
	}
	last, err := lastEntry(log)
	snapshot, _ := log.Snapshot()
	c.index.Store(min(max(stored, applied, snapshot.Index), last.Index))
	return err
}

// note raises the index. It reaches the disk with the next write.
func (c *committed) note(index uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if index > c.index.Load() {
		c.index.Store(index)
		c.log.SetLater(nameCommitted, binary.BigEndian.AppendUint64(nil, index))
	}
}

// newest returns the newest committed entry, or zero.
func (c *committed) newest() tip {
	index := c.index.Load()
	t, ok := c.at(index)
	if ok {
		c.tip.Store(&t)
	}
	return t
}

// at returns a committed entry, unless it was trimmed.
func (c *committed) at(index uint64) (tip, bool) {
	if cached := c.tip.Load(); cached.Index == index {
		return *cached, index != 0
	}
	if e, err := c.log.Entry(index); err == nil {
		return tip{entryID{index, e.Term}, digest(e)}, true
	}
	if snapshot, ok := c.log.Snapshot(); ok && snapshot.Index == index {
		return tip{entryID: entryID{index, snapshot.Term}}, true
	}
	return tip{}, false
}

func digest(e *raft.Log) uint32 {
	header := binary.BigEndian.AppendUint64([]byte{byte(e.Type)}, uint64(len(e.Data)))
	return max(1, crc32.Update(crc32.ChecksumIEEE(header), crc32.IEEETable, e.Data[:min(len(e.Data), digestBytes)]))
}

// conflicts reports whether an entry that another node has committed is certainly not in the
// committed log of this one. Of two nodes, the one that has committed more can tell.
func (c *committed) conflicts(theirs tip) bool {
	if theirs.Index <= 1 { // each first member writes entry 1 for itself
		return false
	}
	ours := c.newest()
	if ours.Index > 1 && ours.excludes(theirs.entryID) {
		return true
	}
	if theirs.Index > ours.Index {
		return false
	}
	if same, ok := c.at(theirs.Index); ok {
		bothKept := same.Digest != 0 && theirs.Digest != 0
		return same.Term != theirs.Term || bothKept && same.Digest != theirs.Digest
	}
	return slices.ContainsFunc(*c.terms.Load(), func(s termStart) bool { return s.excludes(theirs.entryID) })
}

// lastEntry returns the end of a log, which is zero if it is empty.
func lastEntry(log *raftlog.Log) (entryID, error) {
	for {
		snapshot, _ := log.Snapshot()
		last, err := log.LastIndex()
		if err != nil || last <= snapshot.Index {
			return entryID{snapshot.Index, snapshot.Term}, err
		}
		e, err := log.Entry(last)
		if err == nil {
			return entryID{last, e.Term}, nil
		}
		if !errors.Is(err, raft.ErrLogNotFound) { // otherwise it was removed just now
			return entryID{}, err
		}
	}
}
