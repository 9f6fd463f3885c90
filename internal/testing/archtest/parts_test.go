package archtest

import (
	"slices"
	"strings"
	"testing"
)

// partOf returns the part of Firn that a package belongs to. It returns "" for what
// the drawing leaves out: test support, and packages that every part may use.
func partOf(name string) string {
	path := strings.Split(name, "/")
	switch {
	case name == "firn", path[0] == "internal", isTestSupport(name):
		return ""
	case name == "engine/record", name == "engine/command", name == "server/wire":
		return "formats"
	case strings.HasPrefix(name, "server/internal/"):
		return path[2]
	}
	return path[0]
}

func isTestSupport(name string) bool { return strings.Contains(name+"/", "test/") }

// parts joins the packages of each part. What a part imports through a package that
// the drawing leaves out counts as its own import.
func (s sources) parts() sources {
	parts := sources{}
	var add func(part string, imports []string)
	add = func(part string, imports []string) {
		for _, name := range imports {
			switch to, p := partOf(name), parts[part]; {
			case to == "":
				add(part, s[name].firn)
			case to != part && !slices.Contains(p.firn, to):
				p.firn = append(p.firn, to)
			}
		}
	}
	for name, p := range s {
		if part := partOf(name); part != "" {
			if parts[part] == nil {
				parts[part] = &pkg{}
			}
			add(part, p.firn)
		}
	}
	return parts
}

func TestPartsSeeThroughHelpers(t *testing.T) {
	s := sources{
		"client":            {firn: []string{"internal/helper", "server/wire"}},
		"client/aggregate":  {firn: []string{"client"}},
		"client/clienttest": {firn: []string{"backup"}},
		"internal/helper":   {firn: []string{"engine/group"}},
	}
	if got, want := draw(s.parts()).String(), "client: imports engine, formats\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
