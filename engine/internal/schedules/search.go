package schedules

import (
	"cmp"
	"maps"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/record"
)

// candidatesMax bounds the memory of a search. With more candidates, it walks through all schedules.
const candidatesMax = 1 << 15

// Pages are schedules whose writes are stored.
type Pages interface {
	More() bool
	Next(*Reader) ([]Kept, error)
}

// Search returns at least the selected schedules. Those that are open come in the order of their keys.
func (x *Index) Search(read Reading, s *Search) (Pages, error) {
	terms := s.terms()
	isWanted := func(t term) bool {
		_, wanted := slices.BinarySearch(terms, t)
		return wanted
	}
	found, through := x.find(terms, s.Rules)
	for _, set := range s.Set {
		found[set] = true
	}
	for more := true; more && len(found) <= candidatesMax; {
		err := read(func(r *Reader) (err error) {
			more, err = r.termsAfter(through, pageKeys, s.Rules, func(t *scheduleTerms) {
				through = t.set
				if slices.ContainsFunc(t.terms, isWanted) {
					found[t.set] = true
				}
			})
			return err
		})
		if err != nil {
			return nil, err
		}
	}
	if len(found) > candidatesMax {
		return NewWalk(), nil
	}
	return newCandidates(read, found)
}

type candidate struct {
	key string
	set firn.Position
}

type candidates []candidate

// newCandidates finds the keys of the schedules that were set at some positions, and empties left.
func newCandidates(read Reading, left map[firn.Position]bool) (Pages, error) {
	var all candidates
	add := func(key string, set firn.Position) {
		all = append(all, candidate{key, set})
		delete(left, set)
	}
	for page := range slices.Chunk(slices.Sorted(maps.Keys(left)), pageKeys) {
		err := read(func(r *Reader) error {
			for _, set := range page {
				key, stored, err := r.keyByCause(set)
				switch {
				case err != nil:
					return err
				case !stored:
					delete(left, set)
				case key != "":
					add(key, set)
				}
			}
			return nil
		})
		if err != nil {
			return nil, err
		}
	}
	for walk := NewWalk(); len(left) > 0 && walk.More(); {
		err := read(func(r *Reader) error {
			return walk.page(r, func(s *Schedule) error {
				if left[s.Set] {
					add(s.Key, s.Set)
				}
				return nil
			})
		})
		if err != nil {
			return nil, err
		}
	}
	slices.SortFunc(all, func(a, b candidate) int { return cmp.Or(cmp.Compare(a.key, b.key), cmp.Compare(a.set, b.set)) })
	return &all, nil
}

// keyByCause returns the stored key of the schedule that was set at a position, and whether its writes
// are stored. The causation id of its events leads to its receipt. If they have lost that, key is "".
func (r *Reader) keyByCause(set firn.Position) (key string, stored bool, err error) {
	writes, err := load(r, writesKey(set), command.ReadScheduled)
	for _, w := range writes {
		if len(w.Records) == 0 {
			continue
		}
		d, err := record.ParseDraft(w.Records[0])
		if err != nil {
			return "", true, err
		}
		id, err := firn.ParseID(string(d.CausationID))
		if err != nil {
			continue
		}
		made, err := load(r, receiptKey(id), readReceipt)
		if err != nil {
			return "", true, err
		}
		if made != nil && made.Set == set {
			return made.Key, true, nil
		}
	}
	return "", writes != nil, err
}

func (c *candidates) More() bool { return len(*c) > 0 }

func (c *candidates) Next(r *Reader) (kept []Kept, err error) {
	page := (*c)[:min(len(*c), pageKeys)]
	*c = (*c)[len(page):]
	for _, one := range page {
		s, err := r.setAt(one.key, one.set)
		if err != nil {
			return nil, err
		}
		if kept, err = r.appendKept(kept, s); err != nil {
			return nil, err
		}
	}
	return kept, nil
}
