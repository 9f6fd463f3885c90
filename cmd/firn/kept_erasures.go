package main

import (
	"encoding/json"
	"fmt"
	"slices"

	"github.com/spf13/pflag"

	"github.com/firndb/firn/backup"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/internal/encoding/jsonline"
	"github.com/firndb/firn/internal/restore"
	"github.com/firndb/firn/server"
)

func addSkipErasureFlag(f *pflag.FlagSet, names *[]string) {
	f.StringArrayVar(names, "skip-erasure", nil, "id, stream or subject of an erasure to skip; may be repeated")
}

// nameErasures lists erasures, if there are any, under a heading in which %s is their number.
func (s *session) nameErasures(heading string, list []backup.KeptErasure) {
	if len(list) > 0 {
		fmt.Fprintln(s.err, restore.ErasureList(heading, list))
	}
}

// erasureFields lists the erasures of a restore that need the operator's attention.
func erasureFields(x *restore.Erasures) []output.Field {
	return slices.Concat(erasuresField("other_erasures", x.Others), erasuresField("skipped_erasures", x.Skipped),
		erasuresField("lost_erasures", x.Lost), erasuresField("unmatched_erasures", x.Unmatched))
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
		lines = append(lines, restore.ErasureLine(&k))
		fields := []output.Field{
			output.Text("id", e.ID.String()), output.TextOrNull("stream", e.Stream), output.TextOrNull("subject", e.Subject),
			output.TextOrNull("prefix", server.ErasurePrefix(e)), output.TextOrNull("history", origin), output.Time("requested", e.Requested), output.TextOrNull("actor", e.Actor),
		}
		if prefixes := e.Request().StreamPrefixes; prefixes != nil {
			list, _ := json.Marshal(*prefixes) // strings cannot fail
			fields = append(fields, output.JSON("stream_prefixes", list))
		}
		objects = append(objects, output.ObjectLine(fields))
	}
	return []output.Field{output.Lines(name, lines, jsonline.List(objects))}
}
