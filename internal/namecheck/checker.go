package namecheck

import (
	"bytes"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/jq"
	"github.com/firndb/firn/snapshot"
)

// Expression is a jq expression, with what its input and variables are.
type Expression struct {
	Name    string // begins a sentence, as in "the constraint no-overdraft"
	Program *jq.Program
	Types   []string // to which a key limits it

	State      *jq.Shape // of its input and of $before; nil: unknown
	Remembered *jq.Shape // of $remembered; nil: unknown
	OnData     bool      // its input is the event's data

	// RunsOn reports whether it gets events of this type. nil: it gets all.
	RunsOn func(*firn.Event) bool

	// readBeside returns what the rules read that get the same events first. These fields count as existing.
	readBeside func() *jq.Shape

	// For the comparison with schemas; see schema_check.go.
	Fold, Memory *snapshot.Declared // whose rules make its input, and $remembered; nil: unknown
	Item         *jq.Mention        // the field that $item is; nil: unknown
	IsKey        bool
	HasRule      func(*firn.Event) bool // if it is not nil, what it returns for other events does not matter

	At []string // keys and values that lead to it in the text of its definition

	forSchemas []jq.Mention // if it is not nil, these are compared with schemas in place of those of Program
	isField    bool         // it is a column, or a declared field of a state
	isWritten  bool         // it is a path that a step fills, so no event needs to have it
	onlyAdds   bool         // that step has only defaults, which an open schema need not list
	undeclared []string     // then the fields of the state that are none of these
	stored     *typeVersion // that it gets; nil: it gets upcast events
	ruleType   string       // of a rule for one type
	beside     []string     // fields that its step or rule names too, and so are not meant by its own
	verb       string       // what it does with a field, in a note; "": it reads it
}

// Slip is a name that an expression mentions in vain.
type Slip struct {
	Expression *Expression
	Word       string // as it is shown: "Debit", or .limt
	Disables   bool   // it is impossible, and the expression cannot do what it is for
	OfSchema   bool   // a schema lacks it
	Unset      bool   // it is a column or a declared field of a state, and no rule sets it
	Text       string
}

// Checker compares the names in some expressions with those in the events that they get. Its memory
// does not grow with the number of events. Only one goroutine may use it at a time.
type Checker struct {
	expressions  []*expression
	types        map[string]*typeEvents
	decodedBytes int
	occurs       map[string]bool               // by a name or a text, as JSON has it
	rules        map[*snapshot.Declared][]rule // a cache
}

type expression struct {
	*Expression
	mentions []jq.Mention
}

// typeEvents is what is kept of the events of one type.
type typeEvents struct {
	example  firn.Event // only its types
	versions map[uint32]bool
	decoded  int
	skipped  bool     // some event was not decoded
	shape    jq.Shape // with the fields data and metadata
	awaited  [][]byte // the keys of occurs that none of them has had
}

// Similar names come from the first events of each type. All events are searched for the name itself.
const (
	typesMax        = 1000
	decodedPerType  = 100
	eventBytesMax   = 64 << 10 // unless it is the first of its type
	decodedBytesMax = 4 << 20  // of all types; shapes take some tens of times as much memory
	awaitedMax      = 2000     // for each type
)

// Later expressions are not checked once there are that many mentions, or slips.
const (
	mentionsMax = 20_000
	slipsMax    = 1000
)

// NewChecker returns a checker that has seen no event.
func NewChecker(all ...*Expression) *Checker {
	c := &Checker{types: map[string]*typeEvents{}, occurs: map[string]bool{}, rules: map[*snapshot.Declared][]rule{}}
	mentions := 0
	for _, e := range all {
		x := &expression{e, e.forSchemas}
		if x.mentions == nil && mentions < mentionsMax {
			x.mentions = e.Program.Mentions()
			mentions += len(x.mentions)
		}
		c.expressions = append(c.expressions, x)
	}
	return c
}

// Watch takes an event as the expressions get it.
func (c *Checker) Watch(e *firn.Event) {
	t := c.types[e.Type]
	if t == nil {
		if len(c.types) == typesMax || len(c.expressions) == 0 {
			return
		}
		t = c.newType(e)
		c.types[e.Type] = t
	}
	if len(t.versions) < typesMax {
		t.versions[max(e.Schema, 1)] = true
	}
	t.awaited = slices.DeleteFunc(t.awaited, func(word []byte) bool {
		found := bytes.Contains(e.Data, word) || bytes.Contains(e.Metadata, word)
		if found {
			c.occurs[string(word)] = true
		}
		return found
	})
	size := len(e.Data) + len(e.Metadata)
	isWanted := t.decoded == 0 || size <= eventBytesMax && t.decoded < decodedPerType && c.decodedBytes < decodedBytesMax/2
	if !isWanted || c.decodedBytes >= decodedBytesMax {
		t.skipped = true
		return
	}
	t.decoded, c.decodedBytes = t.decoded+1, c.decodedBytes+size
	data, _ := jq.Decode(e.Data) // what is not JSON has no names
	metadata, _ := jq.Decode(e.Metadata)
	t.shape.AddValue(map[string]any{"data": data, "metadata": metadata})
}

func (c *Checker) newType(e *firn.Event) *typeEvents {
	t := &typeEvents{example: firn.Event{Type: e.Type, StoredType: e.StoredType, TypesBetween: e.TypesBetween}, versions: map[uint32]bool{}}
	t.shape.AddPath([]string{"data"})
	known := map[string]bool{}
	await := func(word string) {
		if !known[word] && word != `"[]"` {
			known[word], t.awaited = true, append(t.awaited, []byte(word))
		}
	}
	for _, x := range c.expressions {
		runs := x.runsOn(t)
		for _, m := range x.mentions {
			if len(known) >= awaitedMax || !runs && (m.Variable == "$event" || x.OnData) { // any event may have put a name into a state
				continue
			}
			for _, name := range m.Path {
				await(asJSON(name))
			}
			if m.Value != "" {
				await(valueAsJSON(&m))
			}
		}
	}
	return t
}

func (x *expression) runsOn(t *typeEvents) bool {
	if x.stored != nil {
		return t.example.Type == x.stored.Type
	}
	return x.RunsOn == nil || x.RunsOn(&t.example)
}

func asJSON(text string) string { return string(jq.Encode(text)) }

func valueAsJSON(m *jq.Mention) string {
	quoted := asJSON(m.Value)
	if m.IsPartial {
		return quoted[1 : len(quoted)-1]
	}
	return quoted
}

// vocabulary has names of fields, and texts.
type vocabulary struct{ names, texts []string }

// allOfEvents returns what a rule may have copied into a state from the events of some types.
func (c *Checker) allOfEvents(isCopied func(*firn.Event) bool) vocabulary {
	var all vocabulary
	for _, t := range c.types {
		if isCopied(&t.example) {
			all.add(t.shape.Fields["data"])
		}
	}
	slices.Sort(all.names)
	slices.Sort(all.texts)
	return vocabulary{slices.Compact(all.names), slices.Compact(all.texts)}
}

func (v *vocabulary) add(shape *jq.Shape) {
	if !shape.AnyText {
		v.texts = append(v.texts, shape.Texts...)
	}
	for name, field := range shape.Fields {
		if field.NotNull {
			v.names = append(v.names, name)
			v.add(field)
		}
	}
}
