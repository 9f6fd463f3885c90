package sqlprompt

import (
	"context"
	"maps"
	"slices"
	"strings"
	"testing"
)

type tables map[string][]string

func (s tables) Tables(context.Context) []string                  { return slices.Collect(maps.Keys(s)) }
func (s tables) Columns(_ context.Context, table string) []string { return s[table] }

func TestComplete(t *testing.T) {
	schema := tables{"events": {"type", "stream"}, "orders": {"total", "status"}}
	for line, want := range map[string]string{
		"sel|": "select", "SEL|": "SELECT", "SELECT * FROM |": "events orders", `\d o|`: "orders",
		"SELECT st|": "status stream", "SELECT st| FROM Orders": "status", "SELECT sum(o.t|) FROM orders o": "total",
	} {
		before, after, _ := strings.Cut(line, "|")
		if _, offers := complete(t.Context(), schema, before, after); strings.Join(offers, " ") != want {
			t.Errorf("%s offers %q, want %s", line, offers, want)
		}
	}
}
