package definition

import (
	"fmt"
	"regexp"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/times"
)

// timesVersion is a part of the id of a build with a time column. It must be raised when such a
// column accepts other texts, or gives them other instants.
const timesVersion = 2

// timeWithZone matches the types time(ZONE) and time(ZONE, FORMAT).
var timeWithZone = regexp.MustCompile(`^time\( *([^, ]+) *(?:, *(.+))?\)$`)

// timeReader reads a column's times as the import does with --time-zone and --time-format. This is
// not left to the rules: nodes can have different data on zones, and snapshots of folds must agree.
type timeReader struct {
	zone   *time.Location
	format *times.Format // may be nil
}

func newTimeReader(zone, format string) (_ *timeReader, err error) {
	r := &timeReader{}
	if r.zone, err = times.LoadZone(zone); err != nil || r.zone == time.Local {
		return nil, fmt.Errorf("unknown time zone %.64q; use a type like time(UTC), time(Europe/Berlin) or time(+01:00, %%d.%%m.%%Y)", zone)
	}
	if format != "" {
		if r.format, err = times.NewFormat(format); err != nil {
			return nil, fmt.Errorf("the format %w", err)
		}
	}
	return r, nil
}

// NamesZones reports whether a column is a time(ZONE).
func (d *Definition) NamesZones() bool {
	return slices.ContainsFunc(d.Columns, func(c Column) bool { return c.times != nil })
}

// String returns the column's type as a definition has it.
func (r *timeReader) String() string { return TimeType(r.zone.String(), r.format) }

// TimeType returns the type of a column that reads times in a zone. The format may be nil.
func TimeType(zone string, format *times.Format) string {
	if format == nil {
		return fmt.Sprintf("time(%s)", zone)
	}
	return fmt.Sprintf("time(%s, %s)", zone, format)
}

// stored returns a time as it is stored.
func (r *timeReader) stored(text string) (string, bool) {
	t, isLocal, ok := times.ParseField(text, r.format)
	if isLocal && !t.IsZero() {
		t, _ = times.InZone(t, r.zone) // an hour that comes twice or never is settled as in the import
	}
	t = t.UTC()
	return t.Format(firn.SQLTimeLayout), ok && t.Year() >= 0 && t.Year() <= 9999
}
