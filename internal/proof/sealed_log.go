package proof

import (
	"strings"

	"github.com/firndb/firn"
)

// sealedLog is the entries of one tree with their salts.
type sealedLog struct {
	tree    *tree
	salts   *salts
	through firn.Position // the last position that is sealed
}

func openLog(dir Directory, t *tree, writable bool) (*sealedLog, error) {
	through, err := t.through(t.size)
	if err != nil {
		return nil, err
	}
	salts, err := openSalts(dir, t.size, writable)
	if err != nil {
		return nil, err
	}
	return &sealedLog{tree: t, salts: salts, through: through}, nil
}

func (l *sealedLog) Close() error { return l.salts.file.Close() }

// sealedEvent is what the directory says that an event is now.
type sealedEvent struct {
	entry       // its newest replacement, or else its first entry
	index int64 // of that entry

	salt      salt
	hasSalt   bool
	isCorrupt bool // its slot
}

// follow begins at an event's first entry, and follows the pointers to its replacements. A pointer
// that leads to none is from a sealer that is ahead of this tree, or was killed.
func (l *sealedLog) follow(index int64, e *entry, s slot) (sealedEvent, error) {
	for s.isIntact(index) {
		next := s.pointer()
		if next == 0 {
			return sealedEvent{entry: *e, index: index, salt: salt(s), hasSalt: true}, nil
		}
		if next <= index || next >= l.tree.size {
			break
		}
		replacement, err := l.tree.entry(next)
		if err != nil {
			return sealedEvent{}, err
		}
		if replacement.kind != kindReplacement || replacement.event != e.event || replacement.identity != e.identity {
			break
		}
		found, err := l.salts.read(next, 1)
		if err != nil {
			return sealedEvent{}, err
		}
		index, e, s = next, replacement, found.at(0)
	}
	return sealedEvent{entry: *e, index: index, isCorrupt: !s.isEmpty() && !s.isIntact(index)}, nil
}

// eventAt returns the event at a position. ok is false if the position is unseen, or not sealed yet.
func (l *sealedLog) eventAt(p firn.Position) (_ sealedEvent, ok bool, _ error) {
	if p == 0 || p > l.through {
		return sealedEvent{}, false, nil
	}
	index, e, err := l.tree.find(p)
	if err != nil || e.kind != kindEvent {
		return sealedEvent{}, false, err
	}
	found, err := l.salts.read(index, 1)
	if err != nil {
		return sealedEvent{}, false, err
	}
	sealed, err := l.follow(index, e, found.at(0))
	return sealed, true, err
}

// differences is a set of ways in which an event is not as it was sealed.
type differences byte

const (
	otherPlace differences = 1 << iota
	otherTime
	otherIdentity
	otherContent
	unknownContent // the salt is destroyed or corrupt
)

func (s *sealedEvent) compare(f *fingerprint) (d differences) {
	if s.event.position != f.position || !s.event.sameRevision(&f.place) {
		d |= otherPlace
	}
	if s.event.micros != f.micros {
		d |= otherTime
	}
	if s.identity != f.identity {
		d |= otherIdentity
	}
	switch {
	case !s.hasSalt:
		d |= unknownContent
	case s.commitment != commit(&s.salt, &f.content):
		d |= otherContent
	}
	return d
}

// onlyContent reports whether an erasure could have caused the differences.
func (d differences) onlyContent() bool { return d == otherContent || d == unknownContent }

// isSameEvent reports whether the event is the sealed one, perhaps erased.
func (d differences) isSameEvent() bool { return d == 0 || d.onlyContent() }

func (d differences) String() string {
	var parts []string
	for i, part := range []string{
		"its position differs",
		"its time differs",
		"its id, type, schema, actor or place in its append differs",
		"its content differs",
		"its content cannot be compared, because its salt is destroyed or corrupt",
	} {
		if d&(1<<i) != 0 {
			parts = append(parts, part)
		}
	}
	return strings.Join(parts, "; ")
}
