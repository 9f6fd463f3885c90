package main

import (
	"encoding/json"
	"fmt"
	"strings"

	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/internal/encoding/jsonline"
	"github.com/firndb/firn/server"
)

// noteRevocations lists what a restore does to users and roles, and returns that as a field, if any.
func (s *session) noteRevocations(list []server.Revocation) []output.Field {
	if len(list) == 0 {
		return nil
	}
	lines, objects := []string{fmt.Sprint(len(list))}, [][]byte{}
	for _, r := range list {
		text := strings.Join(r.Effects, ", ")
		if r.Skipped {
			text = "skipped"
		}
		effects, _ := json.Marshal(append([]string{}, r.Effects...)) // strings cannot fail
		fields := []output.Field{output.Text(r.Class.String(), r.Name), output.JSON("effects", effects), output.Bool("skipped", r.Skipped)}
		if !r.From.IsZero() {
			text, fields = fmt.Sprint(text, ", from the history ", r.From), append(fields, output.Text("history", r.From.String()))
		}
		lines, objects = append(lines, server.RevocationKey(r.Class, r.Name)+"  "+text), append(objects, output.ObjectLine(fields))
	}
	fmt.Fprintf(s.err, "the restore repeats these later revocations; to skip one, restore with --skip-revocation NAME (or history:ID, for all of a drill's):\n  %s\n", strings.Join(lines[1:], "\n  "))
	return []output.Field{output.Lines("revocations", lines, jsonline.List(objects))}
}
