package main

import (
	"encoding/json"
	"fmt"
	"strconv"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/internal/encoding/jsonapi"
)

// streamsLine names the streams in the dry run of a subject or a tenant, or returns "".
func streamsLine(e *firn.Erasure) string {
	if e.Stream != "" || len(e.Streams) == 0 {
		return ""
	}
	line := plural(e.StreamCount, "stream") + ": " + strings.Join(e.Streams, ", ")
	if named := uint64(len(e.Streams)); e.StreamCount > named {
		line += fmt.Sprintf(" and %d more", e.StreamCount-named)
	}
	return line
}

func printErasure(p *output.Printer, e *firn.Erasure, dryRun bool) error {
	if p.Format == "json" {
		return printJSON(p, jsonapi.ErasureOf(e))
	}
	fields := []output.Field{output.Text("subject", e.Subject)}
	if e.Stream != "" {
		fields[0] = output.Text("stream", e.Stream)
	}
	if len(e.StreamPrefixes) > 0 {
		fields = []output.Field{output.Text("stream_prefixes", strings.Join(e.StreamPrefixes, ", ")).SeparatedBy(", "), output.Number("stream_count", e.StreamCount)}
	}
	for _, line := range matchLines(e.Matches) {
		fields = append(fields, output.Text("match", line))
	}
	if e.Prefix != "" {
		fields = append(fields, output.Text("prefix", e.Prefix))
	}
	fields = append(fields, output.Number("events", e.Events), output.Number("schedules", e.Schedules))
	for _, line := range typeLines(e.Types) {
		fields = append(fields, output.Text("type", line))
	}
	if !dryRun {
		fields = append(fields, output.Text("erasure", e.ID.String()), output.Number("through", e.Through), output.Bool("purged", e.Purged()))
	}
	if streams := streamsLine(e); streams != "" {
		fields = append(fields, output.Text("streams", streams).SeparatedBy(", "), output.Number("shared_events", e.SharedEvents))
	}
	if e.Stream == "" || len(e.Findings) > 0 {
		fields = append(fields, findingsField(e))
	}
	return p.Object(fields...)
}

// printJSON prints a value as the HTTP API has it.
func printJSON(p *output.Printer, value any) error {
	e := json.NewEncoder(p.W)
	e.SetEscapeHTML(false)
	if err := e.Encode(value); err != nil {
		return err
	}
	return p.Flush()
}

func typeLines(types []firn.ErasureType) (lines []string) {
	for _, t := range types {
		line := t.Type + ": " + plural(t.Events, "event")
		if len(t.Fields) > 0 {
			line += ", " + strings.Join(t.Fields, " ")
		}
		lines = append(lines, line)
	}
	return lines
}

// noteUnerasable warns about what may be left, and about snapshots that need --force.
func (s *session) noteUnerasable(e *firn.Erasure, forced bool) {
	s.noteFindings(e)
	if n := len(e.Unattributed); n > 0 {
		fmt.Fprintf(s.err, "warning: snapshots of streams such as %q cover scavenged events, and nothing ties them to the subject, so they stay; if one is this person's, use firn snapshot delete STREAM --force, or erase the stream; -o json names up to 100\n", e.Unattributed[:min(n, 10)])
	}
	if len(e.NeedsForce) > 0 && !forced {
		_, _ = fmt.Fprintf(s.err, "warning: this needs --force, because snapshots of %s also cover hidden events, which their states then lose\n", streamsNeedingForce(e))
	}
}

func streamsNeedingForce(e *firn.Erasure) string {
	quoted := make([]string, len(e.NeedsForce))
	for i, stream := range e.NeedsForce {
		quoted[i] = strconv.Quote(stream)
	}
	return output.FirstFew(quoted)
}

// noteRemains says where the values may still be.
func (s *session) noteRemains(e *firn.Erasure) {
	if e.Subject != "" {
		fmt.Fprintf(s.err, "the erasure applies up to position %d; later events are not erased\n", e.Through)
	}
	if _, waiting := confirmations(e); len(waiting) > 0 {
		fmt.Fprintf(s.err, "the files of %s contain the values until they are purged, within a day by default (firn serve --purge-within); firn erase list shows when that is done\n", strings.Join(waiting, ", "))
	}
	if !e.BackupsUntil.IsZero() {
		fmt.Fprintf(s.err, "the bucket holds the values %s\n", heldUntil(e.BackupsUntil))
	}
	for _, other := range e.OtherHistories {
		fmt.Fprintf(s.err, "the bucket also has the history %v, which may hold the values; firn bucket delete removes it\n", other)
	}
	if len(e.StreamPrefixes) > 0 {
		fmt.Fprintf(s.err, "streams that are created after position %d are not erased\n", e.Through)
		fmt.Fprintln(s.err, "what remains: stream names, schedule keys, the tenant's users and groups, earlier backups until they expire, and copies outside Firn")
		return
	}
	fmt.Fprintf(s.err, "what remains: the name %q, earlier backups until they expire, and copies outside Firn\n", e.Stream+e.Subject)
}

// confirmations returns the nodes that have cleaned their files, and those that have not.
func confirmations(e *firn.Erasure) (confirmed, waiting []string) {
	for _, n := range e.Nodes {
		if n.Purged.IsZero() {
			waiting = append(waiting, n.ID)
		} else {
			confirmed = append(confirmed, n.ID)
		}
	}
	return confirmed, waiting
}
