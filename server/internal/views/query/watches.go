package query

import (
	"slices"
	"sync"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/wire"
)

// watchQueryBytes is the size of statement and arguments for which a watch counts once more.
const watchQueryBytes = 16 << 10

// watches limits the number of a node's watches, and puts equal ones into one group.
type watches struct {
	max int

	mu     sync.Mutex // is taken before that of a group
	count  int
	groups map[watchKey][]*watchGroup // one for each set of permissions
}

type watchKey struct {
	query    string // as the protocol writes it
	encoding Encoding
}

func newWatchKey(q firn.SQLQuery, encoding Encoding) watchKey {
	q.Consistency = firn.Consistency{Local: isLocal(q.Consistency)} // a position matters only for the first answer
	return watchKey{string(wire.AppendBody(nil, &wire.SQL{Query: q})), encoding}
}

func (k watchKey) weight() int { return 1 + len(k.query)/watchQueryBytes }

func (s *watches) reserve(key watchKey) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.count+key.weight() > s.max {
		return firn.Errorf(firn.ErrBusy, "this node serves at most %d watches: the open ones count as %d, and this one as %d; close some, use another node, or increase --memory", s.max, s.count, key.weight())
	}
	s.count += key.weight()
	return nil
}

func (s *watches) release(key watchKey) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.count -= key.weight()
}

// join sets the watcher's group, and requests its first answer.
func (s *watches) join(w *watcher, who Caller) {
	s.mu.Lock()
	defer s.mu.Unlock()
	equal := s.groups[w.key]
	if i := slices.IndexFunc(equal, func(g *watchGroup) bool { return who.SameRights(g.who) }); i >= 0 {
		w.group = equal[i]
	} else {
		w.group = startWatchGroup(w, who)
		s.groups[w.key] = append(equal, w.group)
	}
	w.group.members++
	w.group.requestFirst(w)
}

// leave stops a group with its last member.
func (s *watches) leave(w *watcher) {
	g := w.group
	g.withdraw(w)
	s.mu.Lock()
	defer s.mu.Unlock()
	if g.members--; g.members > 0 {
		return
	}
	g.stop()
	s.groups[w.key] = slices.DeleteFunc(s.groups[w.key], func(other *watchGroup) bool { return other == g })
	if len(s.groups[w.key]) == 0 {
		delete(s.groups, w.key)
	}
}
