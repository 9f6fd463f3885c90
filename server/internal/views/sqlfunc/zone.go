package sqlfunc

import (
	"fmt"
	"regexp"
	"strings"
	"sync"
	"time"
	_ "time/tzdata" // for a host without zone files; Go prefers the host's, which are often newer

	"github.com/ncruces/go-sqlite3"
)

var (
	// zoneName matches Area/Place. That leaves out paths, the node's own zone ("Local", "localtime"),
	// and abbreviations, on which systems disagree: CET has summer time in Go, and none in PostgreSQL.
	zoneName = regexp.MustCompile(`^[A-Z][A-Za-z]{1,15}(/[A-Z][\w+-]{1,20}){1,2}$`)

	// loadedZones saves each statement from reading a file. It has only names that exist.
	loadedZones sync.Map
)

func loadZone(name string) (*time.Location, error) {
	if strings.EqualFold(name, "UTC") || strings.EqualFold(name, "GMT") {
		return time.UTC, nil
	}
	spellings := []string{capitalized(name), name}
	for _, spelling := range spellings {
		if zone, ok := loadedZones.Load(spelling); ok {
			return zone.(*time.Location), nil
		}
	}
	for _, spelling := range spellings {
		if !zoneName.MatchString(spelling) {
			continue
		}
		if zone, err := time.LoadLocation(spelling); err == nil {
			loadedZones.Store(spelling, zone)
			return zone, nil
		}
	}
	return nil, fmt.Errorf("unknown time zone %.40q; use 'UTC', or an IANA name such as 'Europe/Berlin' or 'America/New_York'", name)
}

// CheckZone returns the error that local and utc give for a zone.
func CheckZone(name string) error {
	_, err := loadZone(name)
	return err
}

// capitalized spells a name as nearly all zones are spelled.
func capitalized(name string) string {
	text := []byte(strings.ToLower(name))
	for i, c := range text {
		beginsWord := i == 0 || text[i-1] == '/' || text[i-1] == '_'
		if beginsWord && 'a' <= c && c <= 'z' {
			text[i] -= 'a' - 'A'
		}
	}
	return string(text)
}

func offsetAt(micros int64, zone *time.Location) int64 {
	_, seconds := time.UnixMicro(micros).In(zone).Zone()
	return int64(seconds) * second
}

// moveTo changes a reading to that of another zone's clocks at the same instant.
//
// As in PostgreSQL, a reading that the clocks skip has the offset from before the change, and one
// that they show twice has the offset from after it.
func (r *reading) moveTo(zone *time.Location) {
	if r.zone != nil && r.zone != time.UTC {
		offset := offsetAt(r.micros+day, r.zone)
		if offsetAt(r.micros-offset, r.zone) != offset {
			offset = offsetAt(r.micros-day, r.zone)
		}
		r.micros -= offset
	}
	r.micros, r.zone = r.micros+offsetAt(r.micros, zone), zone
}

// timeAndZone returns the arguments of local and utc, unless the result is NULL or an error.
func (s *Statement) timeAndZone(ctx sqlite3.Context, args []sqlite3.Value) (reading, *time.Location, bool) {
	name := args[1].RawText()
	if name == nil {
		return reading{}, nil, false
	}
	zone, err := s.zones.get(name, loadZone)
	if err != nil {
		ctx.ResultError(err)
		return reading{}, nil, false
	}
	r, ok := s.evaluate(ctx, args[:1])
	return r, zone, ok
}

// local(time, zone) is what the zone's clocks show. It keeps a fraction, so that utc undoes it.
func local(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	r, zone, ok := s.timeAndZone(ctx, args)
	if !ok {
		return
	}
	r.moveTo(zone)
	if !s.checkRange(r, args[0]) {
		return
	}
	s.resultText(ctx, r.appendWithFraction(s.buffer[:0]))
}

// utc(text, zone) is the time at which the zone's clocks show the text.
func utc(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	r, zone, ok := s.timeAndZone(ctx, args)
	if !ok {
		return
	}
	if r.zone == nil {
		r.zone = zone
	} else if zone != time.UTC && LooksStored(args[0].RawText()) { // in other text, an offset wins over the zone
		s.fail("the time %s is in UTC already; use local(t, zone) for the local time in a zone, or utc(datetime(t), zone) if t is such a local time", shown(args[0]))
	}
	r.moveTo(time.UTC)
	if s.checkRange(r, args[0]) {
		s.resultText(ctx, r.appendStored(s.buffer[:0]))
	}
}
