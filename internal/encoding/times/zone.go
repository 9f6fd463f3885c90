package times

import "time"

// LoadZone returns the zone with a name like Europe/Berlin, or an offset like +01:00.
func LoadZone(name string) (*time.Location, error) {
	if offset, err := time.Parse("Z07:00", name); err == nil {
		_, seconds := offset.Zone()
		return time.FixedZone(name, seconds), nil
	}
	return time.LoadLocation(name)
}

// CachedZone is like LoadZone, but returns nil for an unknown name, and for the host's own zone.
func CachedZone(name string) *time.Location { return policy{}.location(name) }

// InZone returns the moment at which the clocks of a zone show a time, and a doubt if they do so
// twice or never.
func InZone(wall time.Time, zone *time.Location) (t time.Time, doubt string) {
	t = time.Date(wall.Year(), wall.Month(), wall.Day(), wall.Hour(), wall.Minute(), wall.Second(), wall.Nanosecond(), zone)
	_, offset := t.Zone()
	if !t.Add(time.Duration(offset) * time.Second).Equal(wall) {
		return t, "does not exist in " + zone.String() + ", because the clocks are put forward"
	}
	for _, day := range []time.Duration{-24 * time.Hour, 24 * time.Hour} {
		_, other := t.Add(day).Zone()
		if _, then := t.Add(time.Duration(offset-other) * time.Second).Zone(); other != offset && then == other {
			return t, "occurs twice in " + zone.String() + ", because the clocks are put back"
		}
	}
	return t, ""
}
