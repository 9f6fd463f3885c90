package appendline

import (
	"regexp"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonline"
)

// isStored reports whether a line is an event that firn read -o json has printed. A
// new event has no position.
func isStored(members []jsonline.Member) bool { return has(members, "position") }

func has(members []jsonline.Member, name string) bool {
	return slices.ContainsFunc(members, func(m jsonline.Member) bool { return m.Name == name })
}

// copyStored makes a new event of a stored one. It goes into the stream that the
// command names, else into one of the same name. An id belongs to one stream, so in
// another the copy has its own. That is always the same: copying again appends nothing.
func copyStored(members []jsonline.Member, defaults Line) (Line, error) {
	var kept []jsonline.Member
	for _, m := range members {
		switch m.Name {
		case "revision", "position", "stored_type", "actor", "fault", "invalid", "erased":
			continue // the store says these of each event itself
		case "time":
			if has(members, "occurred") {
				continue
			}
			m.Name = "occurred"
		}
		kept = append(kept, m)
	}
	defaults.Draft.ContentType = firn.JSON // firn read leaves it out, also where the data is none
	l, err := parseMembers(kept, defaults)
	if err != nil {
		return l, err
	}
	if from, to := l.Write.Stream, defaults.Write.Stream; to != "" && to != from {
		l.Write.Stream = to
		if !l.Draft.ID.IsZero() {
			l.Draft.ID = firn.NameID(l.Draft.ID, from+"\n"+to)
		}
	}
	return l, nil
}

// listing matches a line of firn read -o text, and the head of its table.
var listing = regexp.MustCompile(`^([0-9]+\t[^\t]+\t[0-9]+\t|POSITION +STREAM )`)
