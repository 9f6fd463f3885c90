package flags

import (
	"strings"

	"github.com/spf13/pflag"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/shell"
)

// Target says which streams are read.
type Target struct {
	Stream   string // from the arguments
	All      bool
	Category string
	id       string

	byID bool // an id can be given
}

// Add adds the flags of a command that reads.
func (o *Target) Add(f *pflag.FlagSet) {
	o.AddFollowed(f)
	o.byID = true
	f.StringVar(&o.id, "id", "", "select the events with this id, from all streams")
}

// AddFollowed adds the flags that a subscription can follow.
func (o *Target) AddFollowed(f *pflag.FlagSet) {
	f.BoolVar(&o.All, "all", false, "select all streams")
	f.StringVar(&o.Category, "category", "", "select all streams in this category (the category of order-42 is order)")
}

// given counts the targets.
func (o *Target) given() (n int) {
	for _, set := range []bool{o.Stream != "", o.All, o.Category != "", o.id != ""} {
		if set {
			n++
		}
	}
	return n
}

// Query returns what the target selects.
func (o *Target) Query() (q firn.Query, err error) {
	q = firn.Query{Stream: o.Stream, All: o.All, Category: o.Category}
	if given := o.given(); given != 1 {
		targets := "STREAM, --all, --category C"
		if o.byID {
			targets += ", --id UUID"
		}
		if given == 0 {
			return q, firn.Errorf(firn.ErrInvalid, "no events are selected; specify one of %s", targets)
		}
		return q, firn.Errorf(firn.ErrInvalid, "specify only one of %s", targets)
	}
	if category, rest, found := strings.Cut(o.Category, "-"); found {
		meant := "--all --stream-prefix " + shell.Quote(strings.TrimSuffix(o.Category, "-")+"-")
		if category != "" && rest == "" {
			meant = "--category " + shell.Quote(category)
		}
		return q, firn.Errorf(firn.ErrInvalid, "the category %.64q must not contain '-'; use %s", o.Category, meant)
	}
	if o.id != "" {
		if q.ID, err = firn.ParseID(o.id); err == nil && q.ID.IsZero() {
			err = firn.Errorf(firn.ErrInvalid, "--id %s: the zero UUID is not a valid event id", o.id)
		}
		if err != nil {
			return q, firn.Errorf(firn.ErrInvalid, "--id %v", err)
		}
	}
	return q, q.Check()
}
