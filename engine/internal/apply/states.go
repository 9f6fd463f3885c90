package apply

import (
	"cmp"
	"encoding/binary"

	"github.com/cespare/xxhash/v2"

	"github.com/firndb/firn/engine/internal/keys"
)

// streamState is what is needed to evaluate an append to a stream. All of it can
// be read from the keys, but that costs up to four seeks, so it is cached.
type streamState struct {
	name   string
	next   uint64     // the revision of the next event
	lastID uint64     // hash of stream and id of the last event, if next > 0
	life   *keys.Life // the newest state of life; nil: there is none
}

// unknownID is the lastID of a stream whose last event is archived.
const unknownID = 1

func (s *streamState) tombstoned() bool { return s.life != nil && s.life.Tombstoned > 0 }

func (s *streamState) isDeleted() bool { return s.life.IsDeleted(s.next) }

// states caches the states of the streams that were used last. The states that
// one Apply call has used are all in recent, because they are not readable from
// keys until its batch is committed. All others are packed, because an
// application may write to half a million streams in turn. They are in two
// generations. When the younger one is full, the older one is dropped.
type states struct {
	recentMax  int
	packedMax  int // bytes of a generation
	recent     map[string]*streamState
	passing    map[string]*streamState // that the current batch has only looked at since recent is full
	young, old packed
	hits, miss uint64
}

// Size of a state in recent, and the maximum number of them between two
// batches.
const (
	recentStateBytes = 200
	recentStatesMax  = 1 << 14
)

func newStates(bytes int64) *states {
	c := &states{recentMax: int(min(recentStatesMax, max(64, bytes/4/recentStateBytes)))}
	c.packedMax = min(max(0, int(bytes)-c.recentMax*recentStateBytes)/2, 1<<30)
	c.recent, c.young = make(map[string]*streamState), newPacked()
	return c
}

func (c *states) get(name []byte) *streamState {
	s := c.recent[string(name)]
	if s == nil {
		name := string(name)
		p, fields := c.find(name)
		if p == nil {
			return nil
		}
		s = p.state(name, fields)
		c.recent[name] = s
	}
	c.hits++
	return s
}

func (c *states) put(s *streamState) { c.recent[s.name] = s }

func (c *states) isFull() bool { return len(c.recent) > c.recentMax }

// peek is get, but adds nothing to recent.
func (c *states) peek(name string) *streamState {
	s := cmp.Or(c.recent[name], c.passing[name])
	if s == nil {
		p, fields := c.find(name)
		if p == nil {
			return nil
		}
		s = p.state(name, fields)
	}
	c.hits++
	return s
}

func (c *states) putPassing(s *streamState) {
	if c.passing == nil || len(c.passing) >= c.recentMax {
		c.passing = make(map[string]*streamState)
	}
	c.passing[s.name] = s
}

// find returns the packed state of a stream, or nil.
func (c *states) find(name string) (p *packed, fields []byte) {
	hash := xxhash.Sum64String(name)
	for _, p := range [...]*packed{&c.young, &c.old} {
		if fields := p.find(hash, name); fields != nil {
			return p, fields
		}
	}
	return nil, nil
}

// trim packs the states if there are too many in recent. It must be called
// between two batches.
func (c *states) trim() {
	if !c.isFull() {
		return
	}
	for _, s := range c.recent {
		p, fields := c.find(s.name) // its place is reused, because otherwise fewer states would fit
		if p == nil {
			p, fields = &c.young, c.young.add(s.name)
		}
		p.set(fields, s)
	}
	clear(c.recent)
	if c.young.size() > c.packedMax {
		c.old, c.young = c.young, newPacked()
	}
}

// packed holds states in blocks of bytes, so the garbage collector has no
// pointers to follow. If the names of two streams have the same hash, it holds
// only the later one.
type packed struct {
	at     map[uint64]uint32 // hash of the name → place of its state, counted over all blocks
	blocks [][]byte
	used   int          // number of used bytes in the last block
	lives  []*keys.Life // of the few streams that have one
}

// A state consists of the length of the name, u16, the name, and packedFields:
//
//	next    u64
//	lastID  u64
//	life    u32, 1 + its place in lives; 0: none
const (
	packedFields = 8 + 8 + 4
	packedBlock  = 1 << 16
	packedEntry  = 24 // approximate size of an entry in the map
	packedLife   = 100
)

func newPacked() packed { return packed{at: make(map[uint64]uint32)} }

// size returns the approximate memory that p takes.
func (p *packed) size() int {
	return len(p.blocks)*packedBlock + len(p.at)*packedEntry + len(p.lives)*packedLife
}

func (p *packed) state(name string, fields []byte) *streamState {
	s := &streamState{name: name, next: binary.LittleEndian.Uint64(fields), lastID: binary.LittleEndian.Uint64(fields[8:])}
	if life := binary.LittleEndian.Uint32(fields[16:]); life > 0 {
		s.life = p.lives[life-1]
	}
	return s
}

// find returns the fields of a stream, or nil if there are none.
func (p *packed) find(hash uint64, name string) []byte {
	at, ok := p.at[hash]
	if !ok {
		return nil
	}
	b := p.blocks[at/packedBlock][at%packedBlock:]
	end := 2 + int(binary.LittleEndian.Uint16(b))
	if string(b[2:end]) != name {
		return nil
	}
	return b[end : end+packedFields]
}

func (p *packed) set(fields []byte, s *streamState) {
	binary.LittleEndian.PutUint64(fields, s.next)
	binary.LittleEndian.PutUint64(fields[8:], s.lastID)
	if s.life == nil {
		return // a stream that has a state of life always keeps one
	}
	life := binary.LittleEndian.Uint32(fields[16:])
	if life == 0 {
		p.lives = append(p.lives, nil)
		life = uint32(len(p.lives))
		binary.LittleEndian.PutUint32(fields[16:], life)
	}
	p.lives[life-1] = s.life
}

// add adds a stream, whose fields are all 0.
func (p *packed) add(name string) []byte {
	size := 2 + len(name) + packedFields
	if len(p.blocks) == 0 || p.used+size > packedBlock {
		p.blocks, p.used = append(p.blocks, make([]byte, packedBlock)), 0
	}
	last := len(p.blocks) - 1
	b := p.blocks[last][p.used:]
	p.at[xxhash.Sum64String(name)] = uint32(last*packedBlock + p.used)
	p.used += size
	binary.LittleEndian.PutUint16(b, uint16(len(name)))
	copy(b[2:], name)
	return b[2+len(name) : size]
}
