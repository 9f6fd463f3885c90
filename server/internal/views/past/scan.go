package past

import (
	"slices"

	"github.com/firndb/firn"
)

// Scan reads the versions of all rows in the order of their ends, and so each row's from old to new.
type Scan struct {
	blocks  Table
	wanted  Range
	levels  [untilBits + 1]levelScan
	active  []*levelScan // sorted by until; the first has returned its entry, or has none yet
	version Version
}

// levelScan reads a range of one level.
type levelScan struct {
	block
	from  id
	last  firn.Position
	entry entry
	until firn.Position // of the entry; 0: it has not begun
}

// NewScan returns a scan without versions.
func NewScan(t Tables) *Scan { return &Scan{blocks: t.Blocks, version: Version{texts: t.Texts}} }

// Start puts the scan before the first version of a range.
func (s *Scan) Start(r Range) {
	s.wanted, s.active = r, s.active[:0]
	for level := 1; level <= untilBits; level++ {
		shortest := firn.Position(1) << (level - 1)
		first, last := max(r.UntilMin, r.SinceMin+shortest), min(r.UntilMax, r.SinceMax+2*shortest-1)
		if l := &s.levels[level]; first <= last {
			*l = levelScan{block: block{all: l.all}, from: firstID(level, first), last: last}
			s.active = append(s.active, l)
		}
	}
}

// Next returns nil at the end, or with an error.
func (s *Scan) Next() (*Version, error) {
	for len(s.active) > 0 {
		l := s.active[0]
		if found, err := s.advance(l); err != nil {
			return nil, err
		} else if !found {
			s.active = slices.Delete(s.active, 0, 1)
		} else {
			for i := 1; i < len(s.active) && s.active[i].until < l.until; i++ {
				s.active[i-1], s.active[i] = s.active[i], l
			}
		}
		if len(s.active) > 0 && s.active[0].until != 0 {
			if err := s.version.decode(s.active[0].entry); err != nil {
				return nil, err
			}
			return &s.version, nil
		}
	}
	return nil, nil
}

// advance moves a level to its next version in the range.
func (s *Scan) advance(l *levelScan) (found bool, err error) {
	for {
		l.entry, err = l.next()
		l.until = l.entry.id.until()
		switch {
		case err != nil || l.until > l.last:
			return false, err
		case l.entry.id >= l.from:
			if since := l.entry.since(); since >= s.wanted.SinceMin && since <= s.wanted.SinceMax {
				return true, nil
			}
		case l.entry.id != 0:
		case l.key == l.from.levelEnd():
			return false, nil
		default:
			if err := l.load(s.blocks, max(l.from, l.key+1)); err != nil || l.key == 0 {
				return false, err
			}
		}
	}
}
