package upcaster

import (
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/strictyaml"
	"github.com/firndb/firn/internal/jq"
)

// Limits of one definition.
const (
	DefinitionBytesMax = strictyaml.DocumentBytesMax
	StepsMax           = 1000
	OperationsMax      = 1000 // in one step
	NameBytesMax       = 128
)

// Definition is a declared upcaster. It does not change after [Parse].
type Definition struct {
	Name     string
	Category string // the category whose events it applies to; "": all except system events
	Tags     []TagRule
	Personal []PersonalRule
	Numbers  firn.Numbers // of its jq programs

	steps []*step
}

// Types returns the types whose events the upcaster changes, and those that it
// renames them to; sorted.
func (d *Definition) Types() []string {
	var types []string
	for _, s := range d.steps {
		types = append(types, s.typ, s.becomes())
	}
	for _, t := range d.Tags {
		types = append(types, t.Type)
	}
	slices.Sort(types)
	return slices.Compact(types)
}

// Steps returns the number of steps.
func (d *Definition) Steps() int { return len(d.steps) }

// Programs returns the jq programs of the steps.
func (d *Definition) Programs() (all []*jq.Program) {
	for _, s := range d.steps {
		for _, o := range s.operations {
			if o.program != nil {
				all = append(all, o.program)
			}
		}
	}
	return all
}

// readsInput reports whether an operation names a path in the data that the step is given.
func (s *step) readsInput(i int) bool {
	o := &s.operations[i]
	return o.kind <= convertOp && !slices.ContainsFunc(s.operations[:i], func(earlier operation) bool {
		return earlier.kind <= moveOp && (earlier.to.Contains(o.path) || o.path.Contains(earlier.to))
	})
}

// step converts events of one type and version to the next version, or to
// another type.
type step struct {
	upcaster   string // name of the definition
	typ        string
	from, to   uint32
	renameType string // "": the type does not change
	operations []operation
	outline    []operation // the operations for following paths, also after ParseOutline; they cannot be run
	line       int         // in the definition
}

// RenamesTo returns the types to which the steps rename events.
func (d *Definition) RenamesTo() (types []string) {
	for _, s := range d.steps {
		if s.renameType != "" {
			types = append(types, s.renameType)
		}
	}
	return types
}

// becomes returns the type that events have after the step.
func (s *step) becomes() string {
	if s.renameType != "" {
		return s.renameType
	}
	return s.typ
}

// String names the step for messages.
func (s *step) String() string {
	name := fmt.Sprintf("%s %d to ", clip(s.typ), s.from)
	if s.renameType != "" {
		name += clip(s.renameType) + " "
	}
	return name + fmt.Sprint(s.to)
}

// goesForward returns what is wrong with the result of the step, or "".
func (s *step) goesForward() string {
	switch {
	case s.renameType == s.typ:
		return "renameType is the same as the current type name"
	case s.to == s.from && s.renameType == "":
		return "it does not change the version; only a step that renames the type may keep its version"
	case s.to < s.from:
		return fmt.Sprintf("it leads back to an older version; to restore an old shape, keep the earlier steps and roll forward with from: %d, to: %d", s.from, uint64(s.from)+1)
	case s.to > s.from+1:
		return "it skips versions; a step must lead to the next version, so that events of every version are upcast"
	}
	return ""
}

func checkName(name string) string {
	odd := func(r rune) bool {
		return !('a' <= r && r <= 'z' || 'A' <= r && r <= 'Z' || '0' <= r && r <= '9' || strings.ContainsRune("._-", r))
	}
	if name == "" || len(name) > NameBytesMax || strings.ContainsFunc(name, odd) {
		return "a name must be 1 to 128 letters, digits, '.', '_' or '-'"
	}
	return ""
}

func checkType(typ string) string {
	switch {
	case typ == "" || len(typ) > firn.TypeBytesMax:
		return "a type must be 1 to 255 bytes"
	case !utf8.ValidString(typ):
		return "a type must be valid UTF-8"
	}
	return ""
}

// version returns the schema version that an event counts as.
func version(schema uint32) uint32 { return max(schema, 1) }
