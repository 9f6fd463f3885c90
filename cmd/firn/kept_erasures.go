package main

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/internal/encoding/jsonline"
	"github.com/firndb/firn/server"
)

func addSkipErasureFlag(f *pflag.FlagSet, names *[]string) {
	f.StringArrayVar(names, "skip-erasure", nil, "id, stream or subject of an erasure to skip; may be repeated")
}

// skipErasures splits erasures by the values of --skip-erasure, and sorts them by age. It is an error
// if one that is kept has an object that cannot be read. restored may be zero.
func skipErasures(all []backup.KeptErasure, names []string, restored firn.ID) (kept, skipped []backup.KeptErasure, _ error) {
	slices.SortStableFunc(all, func(a, b backup.KeptErasure) int { return a.Erasure.Requested.Compare(b.Erasure.Requested) })
	isSkipped := map[backup.ErasureKey]bool{}
	for _, name := range names {
		e, err := findErasure(all, name, restored)
		if err != nil {
			return nil, nil, err
		}
		isSkipped[backup.KeyOf(e)] = true
	}
	var unreadable []backup.KeptErasure
	for _, e := range all {
		switch {
		case isSkipped[backup.KeyOf(&e.Erasure)]:
			skipped = append(skipped, e)
		case e.Err != nil && !e.Lost:
			unreadable = append(unreadable, e)
		default:
			kept = append(kept, e)
		}
	}
	if len(unreadable) > 0 {
		return nil, nil, fmt.Errorf("%w. To continue without an erasure, add --skip-erasure ID:%s", unreadable[0].Err, erasureLines(unreadable))
	}
	return kept, skipped, nil
}

// findErasure returns the one erasure that a value of --skip-erasure means. The restored history's
// own erasures need their id, so that a name does not bring back a person whom both have erased.
func findErasure(all []backup.KeptErasure, name string, restored firn.ID) (*firn.Erasure, error) {
	hasID := func(e *firn.Erasure) bool { return strings.EqualFold(name, e.ID.String()) }
	var own, others []backup.KeptErasure
	for _, k := range all {
		hasTarget := name != "" && name == k.Erasure.Stream+k.Erasure.Subject
		switch {
		case !hasTarget && !hasID(&k.Erasure):
		case k.Origin == restored:
			own = append(own, k)
		default:
			others = append(others, k)
		}
	}
	switch {
	case len(others) == 1:
		return &others[0].Erasure, nil
	case len(others) > 1:
		return nil, usage("--skip-erasure %.100q fits several erasures; name each by what tells it apart:%s", name, erasureLines(others))
	case len(own) == 0:
		return nil, usage("--skip-erasure %.100q: there is no such erasure to leave out; give a whole id, stream or subject, as firn restore --dry-run lists them", name)
	case !hasID(&own[0].Erasure):
		return nil, usage("--skip-erasure %.100q fits only the restored history's own erasures; if you mean to bring that data back, give the id:%s", name, erasureLines(own))
	}
	return &own[0].Erasure, nil
}

func erasureLine(k *backup.KeptErasure) string {
	e := &k.Erasure
	line := e.ID.String()
	switch {
	case k.Lost:
		line += "  lost"
	case k.Err != nil:
		line += "  unreadable"
	case e.Stream != "":
		line += fmt.Sprintf("  stream %q", e.Stream)
	default:
		line += fmt.Sprintf("  subject %q", e.Subject)
	}
	if prefix := server.ErasurePrefix(e); prefix != "" {
		line += fmt.Sprintf(" under the prefix %q", prefix)
	}
	if k.Origin.IsZero() {
		line += ", history not recorded"
	} else {
		line += fmt.Sprintf(", from history %v", k.Origin)
	}
	if !e.Requested.IsZero() {
		line += ", " + e.Requested.UTC().Format(time.RFC3339)
	}
	if e.Actor != "" {
		line += fmt.Sprintf(", by %q", e.Actor)
	}
	if k.Unencrypted {
		line += ", not encrypted"
	}
	return line
}

func erasureLines(list []backup.KeptErasure) string {
	var lines strings.Builder
	for i := range list {
		lines.WriteString("\n  " + erasureLine(&list[i]))
	}
	return lines.String()
}

// nameErasures lists erasures, if there are any, under a heading in which %s is their number.
func (s *session) nameErasures(heading string, list []backup.KeptErasure) {
	if len(list) > 0 {
		fmt.Fprintln(s.err, fmt.Sprintf(heading, plural(uint64(len(list)), "erasure"))+erasureLines(list))
	}
}

// erasuresField returns a field that lists erasures, or no field if there are none.
func erasuresField(name string, list []backup.KeptErasure) []output.Field {
	if len(list) == 0 {
		return nil
	}
	lines, objects := []string{fmt.Sprint(len(list))}, [][]byte{}
	for _, k := range list {
		e, origin := &k.Erasure, ""
		if !k.Origin.IsZero() {
			origin = k.Origin.String()
		}
		lines = append(lines, erasureLine(&k))
		objects = append(objects, output.ObjectLine([]output.Field{
			output.Text("id", e.ID.String()), output.TextOrNull("stream", e.Stream), output.TextOrNull("subject", e.Subject),
			output.TextOrNull("prefix", server.ErasurePrefix(e)), output.TextOrNull("history", origin), output.Time("requested", e.Requested), output.TextOrNull("actor", e.Actor),
		}))
	}
	return []output.Field{output.Lines(name, lines, jsonline.List(objects))}
}
