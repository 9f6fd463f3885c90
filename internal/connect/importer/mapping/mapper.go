package mapping

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	_ "time/tzdata" // --time-zone also works in an image without zone files

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/importer"
	"github.com/firndb/firn/internal/encoding/times"
)

const (
	// ColumnsMax is the most columns in a row. A table of PostgreSQL has at most 1,600.
	ColumnsMax = 2000
	layoutsMax = 256 // that are cached
)

// Mapper turns the rows of one input into events, in order.
type Mapper struct {
	options Options
	reader  timeReader

	guessesTags bool
	paths       []path

	system      *system // of the first row that had all columns
	cloudEvents bool    // the input has CloudEvents
	layout      *layout // of the last row
	layouts     map[string]*layout
	fromZero    bool // a version 0 was seen
	runs        map[string]run
	marten      martenFile
}

// New returns a mapper, or an ErrInvalid if an option is wrong.
func New(o Options) (*Mapper, error) {
	m := &Mapper{options: o, paths: pathsOf(&o), layouts: map[string]*layout{}, runs: map[string]run{}}
	if o.Category != "" {
		if err := firn.CheckCategory(o.Category); err != nil {
			return nil, err
		}
	}
	m.reader.guesses = o.GuessTimes
	var err error
	if o.TimeZone != "" {
		if m.reader.zone, err = times.LoadZone(o.TimeZone); err != nil {
			return nil, firn.Errorf(firn.ErrInvalid, "unknown --time-zone %.64q; use one like UTC, Europe/Berlin or +01:00", o.TimeZone)
		}
	}
	if o.TimeFormat != "" {
		if m.reader.format, err = times.NewFormat(o.TimeFormat); err != nil {
			return nil, firn.Errorf(firn.ErrInvalid, "--time-format %v", err)
		}
	}
	return m, nil
}

// Rewind prepares for the same input once more. What was learned about its versions stays.
func (m *Mapper) Rewind() {
	m.system, m.layout, m.cloudEvents = nil, nil, false
	clear(m.layouts)
	clear(m.runs)
}

// System names the system that the rows so far come from; "": none that is known.
func (m *Mapper) System() string {
	if m.cloudEvents {
		return "CloudEvents"
	}
	return cmp.Or(m.system, generic).name
}

// KnowsFirstVersion reports whether further rows cannot change whether versions count from 0 or 1.
func (m *Mapper) KnowsFirstVersion() bool {
	if m.marten.uses != nil { // they can use the id of an archived stream again
		return false
	}
	return m.fromZero || m.system != generic || len(m.layout.fields[fieldVersion]) == 0
}

// HasVersions reports whether the input can say where in its stream an event belongs.
func (m *Mapper) HasVersions() bool {
	return m.system == rails || m.system == marten || m.layout != nil && len(m.layout.fields[fieldVersion]) > 0
}

// CheckHeader returns a *SetupError if rows with these columns cannot become events.
func (m *Mapper) CheckHeader(columns []string) error {
	_, err := m.newLayout(&Row{Columns: columns})
	return cmp.Or(err, checkTagColumns(m.options.Tags, columns))
}

func (m *Mapper) newLayout(row *Row) (*layout, error) {
	if len(row.Columns) > ColumnsMax {
		return nil, needs("", "there are %d columns; the limit is %d", len(row.Columns), ColumnsMax)
	}
	s := m.system
	if s == nil {
		s = recognise(row.Columns)
	}
	l := newLayout(s, &m.options, row)
	return l, l.check(&m.options, m.system == nil)
}

// layoutOf returns a row's layout. It may return an incomplete one together with an error.
func (m *Mapper) layoutOf(row *Row) (l *layout, err error) {
	if m.layout != nil && slices.Equal(m.layout.columns, row.Columns) {
		return m.layout, nil
	}
	key := fmt.Sprintf("%q", row.Columns)
	if l = m.layouts[key]; l == nil {
		if l, err = m.newLayout(row); err != nil {
			return l, err
		}
		if len(m.layouts) < layoutsMax {
			m.layouts[key] = l
		}
	}
	m.layout, m.system = l, l.system
	return l, nil
}

// Row returns the event of a row. It may change the row's values.
func (m *Mapper) Row(row Row) importer.Event {
	l, err := m.layoutOf(&row)
	if l == nil {
		return importer.Event{Err: err}
	}
	row.names = l.names
	c := conversion{Mapper: m, layout: l, row: &row}
	if have, want := len(row.Values), len(row.Columns); have != want {
		err = fmt.Errorf("column %d: the row has %d columns and the header %d (%s)", min(have, want)+1, have, want, list(row.Columns))
		// The stream is certain only if it comes before the columns that can hold a stray separator.
		last := max(l.column(fieldStream), l.column(fieldAggregate), l.column(fieldTenant))
		if l.column(fieldStream) < 0 || last >= have-1 || slices.ContainsFunc(row.Values[:last+1], func(v Value) bool { return strings.Contains(v.Text, "{") }) {
			return importer.Event{Err: err}
		}
		row.Values = append(row.Values, make([]Value, max(0, want-have))...)
	}
	if err != nil {
		c.stream() // if it fails, the stream is not known
		return importer.Event{Stream: c.event.Stream, Err: err}
	}
	if c.event.Err = c.convert(); c.event.Skip == "" {
		m.followPaths(&row, &c.event)
	}
	return c.event
}
