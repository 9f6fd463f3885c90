package flags

import (
	"strings"

	"github.com/spf13/pflag"

	"github.com/firndb/firn/internal/encoding/lists"
)

// list is the value of such a flag. The library's own takes only the first line of what
// is given.
type list struct{ values *[]string }

// AddList adds a flag that holds a list, and may be repeated.
func AddList(f *pflag.FlagSet, to *[]string, name, usage string) {
	f.Var(list{to}, name, usage)
}

// IsList reports whether a flag was added by [AddList].
func IsList(f *pflag.Flag) bool {
	_, is := f.Value.(list)
	return is
}

func (l list) Set(text string) error {
	*l.values = append(*l.values, lists.Split(text)...)
	return nil
}

func (l list) String() string { return strings.Join(*l.values, ",") }

func (list) Type() string { return "strings" }

// repeatable is a string flag that keeps each value whole, commas included.
type repeatable struct{ list }

// AddRepeatable adds a string flag that takes all its values.
func AddRepeatable(f *pflag.FlagSet, to *[]string, name, usage string) {
	f.Var(repeatable{list{to}}, name, usage)
}

func (r repeatable) Set(text string) error {
	*r.values = append(*r.values, text)
	return nil
}

func (repeatable) Type() string { return "string" }
