// Package mapping turns the rows of tables and JSON objects into events. It knows the columns of
// several event stores; flags name any others.
package mapping

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/firndb/firn/internal/shell"
)

// Options are the user's flags. All may be empty.
type Options struct {
	// Each of these is a column, a member of one ("payload.type"), the whole row ("."), or a
	// constant ("=OrderPlaced").
	Stream, Type, Data, Time, ID, Metadata, Version string

	// Tags are the sources of tags: a list of them, selected as above, or KEY=COLUMN for the tag
	// KEY:VALUE.
	Tags []string

	Category    string // put before streams that have none
	TimeZone    string // of times that name none
	TimeFormat  string // of times that are not read without it, as for strptime
	ContentType string // of data that is not JSON
	Columns     string // the header of a table that has none, separated by commas

	// GuessTimes accepts local times that occur twice or never. It changes no other row, so it is
	// not in [Options.String], and an import that has stopped at such a time resumes with it.
	GuessTimes bool
}

// flagNames are in the order of the fields, and of [Options.values].
var flagNames = []string{"stream", "type", "data", "time", "id", "metadata", "version", "category", "time-zone", "content-type", "columns", "time-format"}

func (o *Options) values() []string {
	return []string{o.Stream, o.Type, o.Data, o.Time, o.ID, o.Metadata, o.Version, o.Category, o.TimeZone, o.ContentType, o.Columns, o.TimeFormat}
}

func (o *Options) isEmpty() bool { return o.Tags == nil && cmp.Or(o.values()...) == "" }

// selector returns what the user has given for a field.
func (o *Options) selector(f field) string {
	if f > fieldVersion {
		return ""
	}
	return o.values()[f]
}

// String returns the options as flags for a shell.
func (o *Options) String() string {
	var words []string
	for i, value := range o.values() {
		if value != "" {
			words = append(words, "--"+flagNames[i], shell.Quote(value))
		}
	}
	for _, source := range o.Tags {
		words = append(words, "--tags", shell.Quote(source))
	}
	return strings.Join(words, " ")
}

// SetupError says that a row needs other flags, or another kind of export. Other rows of the
// same input probably have the same error.
type SetupError struct {
	Problem string
	Flags   string // to add to the command; "": Problem says what to do
}

func (e *SetupError) Error() string {
	if e.Flags == "" {
		return e.Problem
	}
	return e.Problem + "; use " + e.Flags
}

func needs(flags, format string, args ...any) error {
	return &SetupError{Problem: fmt.Sprintf(format, args...), Flags: flags}
}
