package suggest

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/firndb/firn/internal/encoding/times"
	"github.com/firndb/firn/server/internal/views/definition"
	"github.com/firndb/firn/server/internal/views/sqlfunc"
)

// importClock is how the import has read the events' times. Its flags are not stored, so they are
// inferred from a field that agrees with when each event occurred. Other fields are read alike.
type importClock struct {
	timeReading
	zone   *time.Location // nil: none that is known fits
	offset time.Duration  // of the first value
	rival  *sampledField  // another field that agrees as well
}

// timeReading is one way to read all values of a field as times.
type timeReading struct {
	field    *sampledField
	format   *times.Format // nil: they need none
	hasLocal bool          // one names no zone
	hasClock bool          // one is not at midnight
}

// timeReadings returns the ways to read a field, with the one that needs no format first.
func (f *sampledField) timeReadings() (all []timeReading) {
	if len(f.values) == 0 {
		return nil
	}
	example := f.values[0].text
	if r, misfit := f.readTimes(nil); misfit != nil {
		example = misfit.text
	} else {
		all = append(all, r)
	}
	if len(example) > times.FieldBytesMax {
		return all
	}
	for _, format := range times.GuessFormats(example) {
		if r, misfit := f.readTimes(format); misfit == nil {
			all = append(all, r)
		}
	}
	return all
}

func (f *sampledField) readTimes(format *times.Format) (_ timeReading, misfit *sampledValue) {
	r := timeReading{field: f, format: format}
	for i, v := range f.values {
		t, isLocal, ok := times.ParseField(v.text, format)
		if !ok {
			return r, &f.values[i]
		}
		r.hasLocal, r.hasClock = r.hasLocal || isLocal, r.hasClock || !t.Equal(t.Truncate(24*time.Hour))
	}
	return r, nil
}

// findClock returns a clock without a field, and in UTC, if no field agrees with the events' times.
func findClock(fields []*sampledField) *importClock {
	var found []*importClock
	for _, f := range fields {
		f.readings = f.timeReadings()
		for _, r := range f.readings {
			if clock := r.asClock(); clock != nil {
				found = append(found, clock)
				break
			}
		}
	}
	if len(found) == 0 {
		return &importClock{zone: time.UTC}
	}
	// An end that always comes an hour after the start agrees too, in the next zone.
	slices.SortStableFunc(found, func(a, b *importClock) int {
		return cmp.Or(cmp.Compare(a.rank(), b.rank()), cmp.Compare(a.offset, b.offset))
	})
	if len(found) > 1 && found[1].rank() == found[0].rank() {
		found[0].rival = found[1].field
	}
	return found[0]
}

// rank is lower for a clock that is less likely to agree by chance.
func (c *importClock) rank() int {
	return slices.Index([]bool{c.zone == time.UTC, c.zone != nil && c.hasClock, c.zone != nil, true}, true)
}

// asClock returns nil unless each time is that of its event, but for the offset of a zone.
func (r timeReading) asClock() *importClock {
	const offsetsMax = 4
	var local, instants []time.Time
	offsets := map[time.Duration]bool{}
	for _, v := range r.field.values {
		if v.event.occurred.IsZero() {
			continue
		}
		t, isLocal, _ := times.ParseField(v.text, r.format)
		offset := t.Sub(v.event.occurred)
		isZone := isLocal && offset.Abs() <= 14*time.Hour && offset%(15*time.Minute) == 0
		if offsets[offset] = true; offset != 0 && !isZone {
			return nil
		}
		if isLocal {
			local, instants = append(local, t), append(instants, v.event.occurred)
		}
	}
	switch {
	case len(offsets) == 0 || len(offsets) > offsetsMax:
		return nil
	case len(local) == 0:
		return &importClock{timeReading: r, zone: time.UTC}
	}
	return &importClock{timeReading: r, zone: times.GuessZone(local, instants), offset: local[0].Sub(instants[0])}
}

var (
	dateText  = regexp.MustCompile(`(?i)\b(\d\d?[-./]\d\d?[-./]\d\d(\d\d)?|\d{4}[-./]\d\d?[-./]\d\d?|\d\d?\.?[- ]\pL{3,9}\.?[- ]\d\d(\d\d)?|\pL{3,9} \d\d?, \d\d(\d\d)?)($|[ ,T])`)
	shortDate = regexp.MustCompile(`^\d\d?[-.]\d\d?[-.]\d\d$`) // or a version, or a bank's sort code
)

// timeColumn reports false if the values do not look like times.
func (f *sampledField) timeColumn(clock *importClock) (column, bool) {
	if f == clock.field {
		return clock.column(clock), true
	}
	readings := f.likelyReadings(clock)
	if f.every(numberText.MatchString) {
		return f.numericTimeColumn(readings, clock)
	}
	needsNoFormat := len(readings) > 0 && readings[0].format == nil
	switch {
	case needsNoFormat:
	case !f.mostly(func(text string) bool { return len(text) < 40 && dateText.MatchString(text) }):
		if clock.format == nil || len(readings) != 1 || readings[0].format.String() != clock.format.String() {
			return column{}, false
		}
	case len(readings) == 0:
		isTime := func(text string) bool {
			_, _, ok := times.ParseField(text, nil)
			return ok || len(text) <= times.FieldBytesMax && times.GuessFormats(text) != nil
		}
		return f.textColumn("has times, but no one format fits all its values" + f.exception(isTime) + ". It is text, and compares as text."), true
	case len(readings) > 1, clock.format == nil && f.every(shortDate.MatchString):
		var types []string
		for _, r := range readings {
			types = append(types, r.column(clock).typ)
		}
		return f.textColumn("has ambiguous dates. It is text, and compares as text, until you give it the type " + strings.Join(types, " or ") + "."), true
	}
	return readings[0].column(clock), true
}

// likelyReadings prefers the import's order of day and month.
func (f *sampledField) likelyReadings(clock *importClock) []timeReading {
	for _, r := range f.readings {
		if r.format != nil && clock.format != nil && r.format.Order() == clock.format.Order() {
			return []timeReading{r}
		}
	}
	if len(f.readings) > 0 && f.readings[0].format == nil {
		return f.readings[:1]
	}
	return slices.DeleteFunc(slices.Clone(f.readings), func(r timeReading) bool { return r.format.Order() == "ydm" })
}

// numericTimeColumn takes numbers for times only by their name, and if the import's were numbers too.
func (f *sampledField) numericTimeColumn(readings []timeReading, clock *importClock) (column, bool) {
	digits := len(f.values[0].text)
	isLikeClock := clock.field != nil && clock.field.every(numberText.MatchString)
	isLongEnough := digits >= len("20060102") || isLikeClock && digits == len(clock.field.values[0].text)
	if len(readings) == 0 || !isLongEnough {
		return column{}, false
	}
	asTime := readings[0].column(clock)
	switch isNamed := f.isNamed(timeWords...); {
	case isNamed && isLikeClock && len(readings) == 1:
		return asTime, true
	case isNamed || isLikeClock:
		c := f.numberColumn()
		c.doubt = "has numbers that may be times. If they are, give it the type " + asTime.typ + "."
		return c, true
	}
	return column{}, false
}

func (r timeReading) column(clock *importClock) column {
	f := r.field
	// A date is a day of the calendar. In a zone east of UTC, SQL would take it for the day before.
	mayGetHours := f == clock.field && strings.Contains(f.values[0].text, ":")
	isDate := r.hasLocal && !r.hasClock && !mayGetHours
	needsZone := r.hasLocal && !isDate
	zone := time.UTC
	if needsZone {
		zone = cmp.Or(clock.zone, time.UTC)
	}
	c := f.typedColumn(definition.TimeType(zone.String(), r.format))
	isPlain := func(text string) bool { _, ok := sqlfunc.ParseTime(text); return ok }
	if zone == time.UTC && r.format == nil && f.every(isPlain) {
		c.typ = "time"
	}
	switch {
	case isDate:
	case f == clock.field && clock.rival == nil:
		c.isClock = r.hasLocal || r.format != nil
	case needsZone && (!clock.hasLocal || clock.zone == nil):
		c.doubt = fmt.Sprintf("has times without a zone, which are taken as UTC. If they are local, name the zone in the type: %s.",
			definition.TimeType("Europe/Berlin", r.format))
	case zone != time.UTC, r.hasSummerTime() && !clock.hasSummerTime():
		c.doubt = fmt.Sprintf("has times without a zone, which are taken as %s, since that fits %.64q. If the import had another --time-zone, correct the type.", zone, clock.field.name)
	}
	if r.format != nil && strings.Contains(r.format.String(), "%y") && !c.isClock {
		c.doubt = cmp.Or(c.doubt, "has years of two digits.") + " The years are taken as 1969 to 2068."
	}
	return c
}

// hasSummerTime reports whether a time tells London or Lisbon from UTC, which they equal in winter.
func (r timeReading) hasSummerTime() bool {
	london, err := times.LoadZone("Europe/London")
	return err == nil && r.hasLocal && r.field.some(func(text string) bool {
		t, isLocal, _ := times.ParseField(text, r.format)
		return isLocal && t.In(london).IsDST()
	})
}
