//go:build integration

package file

import (
	"flag"
	"fmt"
	"iter"
	"path/filepath"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"github.com/firndb/firn/internal/connect/importer"
	"github.com/firndb/firn/internal/connect/importer/importtest"
)

// TestStories imports each input of testdata/*.txt into an empty store. An input's first line
// can hold flags.
func TestStories(t *testing.T) {
	paths, _ := filepath.Glob("testdata/*.txt")
	for _, path := range paths {
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			if flags, text, _ := strings.Cut(d.Input, "\n"); strings.HasPrefix(flags, "--") {
				return imported(t, text, strings.Fields(flags)...)
			}
			return imported(t, d.Input)
		})
	}
}

// imported returns the messages of an import, each after "! ", and the events that it stored.
func imported(t *testing.T, content string, args ...string) string {
	t.Helper()
	var out strings.Builder
	run := importtest.Options(func(line string) {
		if !strings.Contains(line, "the store is empty") {
			fmt.Fprintln(&out, "!", line)
		}
	})
	o := Options{Path: "-", Stdin: strings.NewReader(content), Command: "firn import -"}
	m, flags := &o.Mapping, flag.NewFlagSet("", flag.PanicOnError)
	for name, value := range map[string]*string{
		"stream": &m.Stream, "type": &m.Type, "data": &m.Data, "time": &m.Time, "id": &m.ID, "metadata": &m.Metadata,
		"version": &m.Version, "category": &m.Category, "time-zone": &m.TimeZone, "content-type": &m.ContentType, "columns": &m.Columns,
		"time-format": &m.TimeFormat,
	} {
		flags.StringVar(value, name, "", "")
	}
	flags.Func("tags", "", func(source string) error {
		m.Tags = append(m.Tags, source)
		return nil
	})
	flags.BoolVar(&run.AllowGaps, "allow-gaps", false, "")
	flags.BoolVar(&run.IgnoreVersions, "ignore-versions", false, "")
	flags.BoolVar(&run.AllowOlder, "allow-older", false, "")
	flags.BoolVar(&m.GuessTimes, "guess-times", false, "")
	flags.BoolVar(&o.Reverse, "reverse", false, "")
	flags.Parse(args)

	store := importtest.NewStore()
	f, err := Open(t.Context(), o)
	if err == nil {
		defer f.Close()
		f.Events = withoutInvalid(f.Events, run.Note)
		_, err = importer.FromFile(t.Context(), store, &f.File, run)
	}
	if err != nil {
		run.Note(err.Error())
	}
	return out.String() + importtest.Listing(t, store)
}

// withoutInvalid reports each invalid record once and leaves it out, so that one story can show several.
func withoutInvalid(events iter.Seq2[*importer.Event, error], note func(string)) iter.Seq2[*importer.Event, error] {
	reported := 0
	return func(yield func(*importer.Event, error) bool) {
		for e, err := range events {
			if err != nil || e.Err == nil {
				if !yield(e, err) {
					return
				}
			} else if e.Number > reported {
				reported = e.Number
				note(fmt.Sprintf("%s: %v", e.Place, e.Err))
			}
		}
	}
}
