package snapshot

import (
	"cmp"
	"errors"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/rawjson"
	"github.com/firndb/firn/internal/encoding/strictyaml"
	"github.com/firndb/firn/internal/jq"
)

// RulesMax is the most rules in one fold.
const RulesMax = 1000

// Parse parses the declaration of a fold, in YAML or JSON:
//
//	fold: cart
//	category: order
//	initial: {items: []}
//	on:
//	  ItemAdded: .items += [$event.data.item]
//	  "*": merge
//
// numbers apply to a text that states none; "" means binary. For a fold that a store has, use
// [ParseStored]. The error is an ErrInvalid that names all faults with their lines.
func Parse(text []byte, numbers firn.Numbers) (*Declared, error) { return parse(text, numbers, false) }

func parse(text []byte, numbers firn.Numbers, lenient bool) (*Declared, error) {
	root, err := strictyaml.Document(text, "fold")
	if err != nil {
		return nil, err
	}
	d := &Declared{lenient: lenient, initial: []byte("{}"), rules: map[string]rule{}, rest: rule{text: ignore}}
	var r strictyaml.Reader
	found := map[string]*strictyaml.Node{}
	entries := r.Entries(root, "the definition")
	d.numbers = cmp.Or(r.Numbers(entries), numbers, firn.BinaryNumbers)
	for _, e := range entries {
		found[e.Key] = e.Value
		switch e.Key {
		case "fold":
			if d.name, _ = r.Text(e.Value, "fold"); d.name != "" {
				fault(&r, e.Value, checkName(d.name))
			}
		case "category":
			if d.category, _ = r.Text(e.Value, "category"); d.category != "" {
				fault(&r, e.Value, firn.CheckCategory(d.category))
			}
		case "initial":
			d.initial, _ = r.JSON(e.Value, rawjson.DepthMax)
		case "state":
			d.stateSchema, _ = r.JSON(e.Value, rawjson.DepthMax)
		case "numbers":
		case "on":
			d.parseRules(&r, e.Value)
		case "permanent":
			d.parsePermanent(&r, e.Value)
		case "constraints":
			d.parseConstraints(&r, e.Value)
		case "conserved":
			d.conserved = d.parseInvariants(&r, e.Value, firn.ConservedConstraint)
		case "unique":
			d.unique = d.parseInvariants(&r, e.Value, firn.UniqueConstraint)
		default:
			r.Fault(e.At, "unknown key %q; a fold has fold, category, permanent, numbers, state, initial, on, constraints, conserved and unique", strictyaml.Clip(e.Key))
		}
	}
	for _, key := range []string{"fold", "category", "on"} {
		if found[key] == nil {
			r.Fault(root, "%s is missing", key)
		}
	}
	if found["fold"] != nil && d.name == "" || found["category"] != nil && d.category == "" {
		r.Fault(root, "fold and category must not be empty")
	}
	if d.Constrained() && r.Err() == nil {
		d.prepareCheck(&r, found["on"])
		d.checkNamesDiffer(&r, root)
		if len(d.conserved) > 0 {
			d.checkConserved(&r, found["conserved"])
		}
		if r.Numbers(entries) != "" {
			fault(&r, found["numbers"], d.CheckNumbers())
		}
	}
	return d, r.Err()
}

// checkName returns an error if name is no valid name for a declared fold.
func checkName(name string) error {
	if name == Merge.name {
		return errors.New("merge is the name of the built-in fold; choose another one")
	}
	return firn.CheckFoldName(name)
}

func fault(r *strictyaml.Reader, n *strictyaml.Node, err error) {
	if err != nil {
		r.Fault(n, "%v", err)
	}
}

func (d *Declared) parseRules(r *strictyaml.Reader, n *strictyaml.Node, variables ...string) {
	variables = append([]string{"$event"}, variables...)
	entries := r.Entries(n, "on")
	if len(entries) > RulesMax {
		r.Fault(n, "on has %d rules; at most %d are allowed", len(entries), RulesMax)
		return
	}
	for _, e := range entries {
		text, ok := r.Text(e.Value, "the rule for "+strictyaml.Clip(e.Key))
		if !ok {
			continue
		}
		rule := rule{text: strings.TrimSpace(text)}
		switch rule.text {
		case merge, ignore, fail:
		default:
			d.jq = true
			inexact, err := jq.CompileWith(d.numbers, rule.text, variables...)
			if err != nil {
				r.Fault(e.Value, "the rule for %s: %v", strictyaml.Clip(e.Key), err)
				break
			}
			rule.program = inexact.ForDefinition(d.lenient)
			d.exact = d.exact || rule.program.IsExact()
		}
		switch {
		case e.Key == otherTypes:
			d.rest = rule
		case e.Key == "" || len(e.Key) > firn.TypeBytesMax:
			r.Fault(e.At, "the event type is %d bytes; it must be 1 to %d", len(e.Key), firn.TypeBytesMax)
		default:
			d.rules[e.Key] = rule
		}
	}
	all := d.Programs()
	*d = *d.withRules(func(r rule) rule {
		r.program = r.program.Among(all)
		return r
	})
}
