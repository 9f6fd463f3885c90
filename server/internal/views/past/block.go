package past

import "encoding/binary"

// A block has consecutive versions of one level, each as
//
//	id      8 bytes
//	length  uvarint
//	body    see version.go
//
// Its key is at least its last id, and lower than the first id of the next block.

// blockBytes lets a block fill one page of SQLite. A larger version has a block of its own.
const (
	blockBytes          = 4040
	entryHeaderBytesMax = 8 + 3
)

// entry is a version in a block. In a change, a nil body removes the version.
type entry struct {
	id   id
	body []byte
}

func (e entry) appendTo(block []byte) []byte {
	return append(binary.AppendUvarint(appendIDs(block, e.id), uint64(len(e.body))), e.body...)
}

// block reads blocks, one at a time.
type block struct {
	key    id // 0: there is none
	all    []byte
	unread decoder
}

// load reads the block that has an id, or would have it.
func (b *block) load(t Table, i id) error {
	key, value, err := t.Ceiling(int64(i), int64(i.levelEnd()), b.all[:0])
	*b = block{key: id(key), all: value, unread: decoder{rest: value}}
	return err
}

// next returns the zero entry at the end of the block.
func (b *block) next() (e entry, _ error) {
	if d := &b.unread; len(d.rest) > 0 {
		e.id = id(d.fixed())
		e.body = d.bytes(d.uvarint())
	}
	return e, b.unread.err()
}

// find returns a version that must exist.
func (b *block) find(t Table, i id) (entry, error) {
	b.unread = decoder{rest: b.all}
	if first := b.unread; i > b.key || i < id(first.fixed()) {
		if err := b.load(t, i); err != nil {
			return entry{}, err
		}
	}
	for {
		if e, err := b.next(); err != nil || e.id == i {
			return e, err
		} else if e.id == 0 {
			return e, ErrCorrupt
		}
	}
}

// merger applies changes to blocks.
type merger struct {
	table Table
	old   block
	out   []byte
	last  id // in out
}

// merge takes changes that are sorted by id. Of those with one id, the last counts.
func (m *merger) merge(changes []entry) (err error) {
	for len(changes) > 0 && err == nil {
		changes, err = m.mergeBlock(changes)
	}
	return err
}

// mergeBlock rewrites the block of the first change, and returns the changes of later blocks.
func (m *merger) mergeBlock(changes []entry) ([]entry, error) {
	if err := m.old.load(m.table, changes[0].id); err != nil {
		return nil, err
	}
	key := m.old.key
	if key == 0 {
		key = changes[0].id.levelEnd()
	}
	m.out = m.out[:0]
	stored, err := m.old.next()
	for err == nil {
		changed := len(changes) > 0 && changes[0].id <= key
		switch {
		case !changed && stored.id == 0:
			return changes, m.finish(key)
		case changed && changes[0].id == stored.id:
			stored, err = m.old.next()
		case !changed, stored.id != 0 && stored.id < changes[0].id:
			if err = m.add(stored); err == nil {
				stored, err = m.old.next()
			}
		case changes[0].body == nil, len(changes) > 1 && changes[1].id == changes[0].id:
			changes = changes[1:]
		default:
			err, changes = m.add(changes[0]), changes[1:]
		}
	}
	return nil, err
}

func (m *merger) add(e entry) error {
	if len(m.out) > 0 && len(m.out)+entryHeaderBytesMax+len(e.body) > blockBytes {
		if err := m.finish(m.last); err != nil {
			return err
		}
	}
	m.out, m.last = e.appendTo(m.out), e.id
	return nil
}

func (m *merger) finish(key id) error {
	full := m.out
	if m.out = m.out[:0]; len(full) == 0 {
		return m.table.Delete(int64(key), int64(key))
	}
	return m.table.Put(int64(key), full)
}
