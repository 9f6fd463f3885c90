package bucket

import (
	"errors"
	"iter"
	"slices"
	"strings"
	"sync"
)

const (
	// sortedAtOnce bounds the memory of a listing. A longer one takes several passes.
	sortedAtOnce = 100_000

	// orderedMin is the length from which a listing that arrives in order is no accident.
	orderedMin = 10_000
)

var errOrderChanged = errors.New("the server has changed the order of its listings; try again")

// sorter puts a server's listings into byte order. Any page may hold the first name, so it reads
// all pages before it yields an object, unless the server is known to sort.
type sorter struct {
	promised bool // the provider documents the order

	// ordered has, by prefix, the name after which a long listing has arrived in order to its end.
	// It does not speak for other prefixes: a server that sorts by time also lists a log in order.
	ordered sync.Map
}

// unsorted yields the objects of a prefix whose names sort after one, in any order, perhaps twice.
type unsorted func(after string) iter.Seq2[Object, error]

// list calls yield with the objects after a name, until it returns false.
func (s *sorter) list(prefix, after string, source unsorted, yield func(Object) bool) error {
	for !s.isOrdered(prefix, after) {
		first, err := s.readFirst(prefix, after, source)
		if err != nil {
			return err
		}
		for _, o := range first {
			if !yield(o) {
				return nil
			}
			after = o.Name
		}
		if len(first) < sortedAtOnce {
			return nil
		}
	}
	for o, err := range source(after) {
		if err != nil {
			return err
		}
		if o.Name < after {
			s.ordered.Delete(prefix)
			return errOrderChanged
		}
		if o.Name > after && !yield(o) {
			return nil
		}
		after = o.Name
	}
	return nil
}

func (s *sorter) isOrdered(prefix, after string) bool {
	if from, seen := s.ordered.Load(prefix); seen {
		return after >= from.(string)
	}
	return s.promised
}

// readFirst reads a whole listing, and returns the first sortedAtOnce objects by name.
func (s *sorter) readFirst(prefix, after string, source unsorted) (first []Object, _ error) {
	count, previous, inOrder := 0, "", true
	for o, err := range source(after) {
		if err != nil {
			return nil, err
		}
		inOrder = inOrder && o.Name >= previous
		count, previous = count+1, o.Name
		first = append(first, o)
		if len(first) == 2*sortedAtOnce {
			first = keepFirst(first)
		}
	}
	if !inOrder {
		s.ordered.Delete(prefix)
	} else if count > orderedMin {
		s.ordered.Store(prefix, after)
	}
	return keepFirst(first), nil
}

func keepFirst(objects []Object) []Object {
	slices.SortFunc(objects, func(a, b Object) int { return strings.Compare(a.Name, b.Name) })
	objects = slices.CompactFunc(objects, func(a, b Object) bool { return a.Name == b.Name })
	return objects[:min(len(objects), sortedAtOnce)]
}
