package bench

import (
	"fmt"
	"slices"
	"strings"

	"github.com/firndb/firn"
)

// Faults collects what is wrong with options, so that one error can name all of it.
type Faults []string

// Add adds a fault if the option is wrong.
func (f *Faults) Add(wrong bool, format string, args ...any) {
	if wrong {
		*f = append(*f, fmt.Sprintf(format, args...))
	}
}

// Err returns nil if there is no fault.
func (f Faults) Err() error {
	if len(f) == 0 {
		return nil
	}
	return firn.Errorf(firn.ErrInvalid, "%s", strings.Join(f, "; "))
}

// Choose returns the items that are named, in their own order. Nil names all of them. An unknown
// name is a fault, and so is an empty list.
func Choose[T fmt.Stringer](f *Faults, kind string, all []T, names []string) (chosen []T) {
	known := Names(all)
	for _, item := range all {
		if names == nil || slices.Contains(names, item.String()) {
			chosen = append(chosen, item)
		}
	}
	f.Add(names != nil && len(names) == 0, "no %s is named; there are %s", kind, strings.Join(known, ", "))
	for _, name := range names {
		f.Add(!slices.Contains(known, name), "there is no %s %.64q; there are %s", kind, name, strings.Join(known, ", "))
	}
	return chosen
}

// Names returns the names of items.
func Names[T fmt.Stringer](all []T) (names []string) {
	for _, item := range all {
		names = append(names, item.String())
	}
	return names
}
