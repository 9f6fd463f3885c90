//go:build integration

package bucket

import (
	"errors"
	"iter"
	"slices"
	"strconv"
	"testing"
)

func TestLongListings(t *testing.T) {
	sorted := make([]string, 2*sortedAtOnce+1)
	for i := range sorted {
		sorted[i] = strconv.Itoa(1e6 + i)
	}
	var s sorter
	// list takes some names from a server that has them in some order, and counts what it has sent.
	list := func(order []string, wanted int) (sent int, _ error) {
		source := func(after string) iter.Seq2[Object, error] {
			return func(yield func(Object, error) bool) {
				for _, name := range order {
					sent++
					if name > after && !yield(Object{Name: name}, nil) {
						return
					}
				}
			}
		}
		var got []string
		err := s.list("", "", source, func(o Object) bool {
			got = append(got, o.Name)
			return len(got) < wanted
		})
		if err == nil && !slices.Equal(got, sorted[:wanted]) {
			t.Errorf("the %d names are not the first %d", len(got), wanted)
		}
		return sent, err
	}
	for _, want := range []int{len(sorted), 3} {
		if sent, err := list(sorted, 3); err != nil || sent != want {
			t.Errorf("a sorting server has sent %d names, %v; want %d", sent, err, want)
		}
	}
	reversed := slices.Clone(sorted)
	slices.Reverse(reversed)
	for _, want := range []error{errOrderChanged, nil} {
		if _, err := list(reversed, len(sorted)); !errors.Is(err, want) {
			t.Errorf("in reverse: %v, want %v", err, want)
		}
	}
}
