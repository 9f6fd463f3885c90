package namecheck

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/firndb/firn/internal/encoding/rawjson"
	"github.com/firndb/firn/internal/jq"
	"github.com/firndb/firn/upcaster"
)

// Outline has the paths that an upcaster names, which package upcaster keeps to itself.
type Outline struct {
	Category       string
	Steps          []*step
	Tags, Personal []struct {
		Type, Key, Value, Item string
		Version                uint32
		Replace                map[string]yaml.Node
	}

	from map[form]*step
}

type step struct {
	Type, JQ         string
	RenameType       string `yaml:"renameType"`
	From, To         uint32
	Rename, Move     map[string]string
	Drop             []string
	Convert, Default map[string]yaml.Node

	program *jq.Program // nil without jq
	reads   []jq.Mention
}

// OutlineOf reads an upcaster. Of an invalid one it returns what it can.
func OutlineOf(source []byte) *Outline {
	o := &Outline{from: map[form]*step{}}
	_ = yaml.Unmarshal(source, o) // package upcaster reports the faults
	o.Steps = slices.DeleteFunc(o.Steps, func(s *step) bool { return s == nil })
	for _, s := range o.Steps {
		o.from[s.source()] = s
		if program, err := jq.Compile(s.JQ, "$event"); s.JQ != "" && err == nil {
			s.program, s.reads = program, slices.DeleteFunc(program.Mentions(), func(m jq.Mention) bool { return m.Variable != "" })
		}
	}
	return o
}

func (s *step) source() form { return form{s.Type, s.From} }
func (s *step) result() form { return form{cmp.Or(s.RenameType, s.Type), s.To} }

func keysOf[V any](paths map[string]V) []string { return slices.Sorted(maps.Keys(paths)) }

// takes reports whether a step may remove a field.
func (s *step) takes(path []string) bool {
	return anyOverlaps(slices.Concat(keysOf(s.Rename), keysOf(s.Move), s.Drop), path) ||
		slices.ContainsFunc(s.reads, func(m jq.Mention) bool { return overlaps(m.Path, path) })
}

func overlaps(a, b []string) bool {
	n := min(len(a), len(b))
	return slices.Equal(a[:n], b[:n])
}

func anyOverlaps(pointers, path []string) bool {
	return slices.ContainsFunc(pointers, func(pointer string) bool { return overlaps(pathOf(pointer), path) })
}

var unescapeToken = strings.NewReplacer("~1", "/", "~0", "~")

// pathOf returns the steps of a JSON Pointer.
func pathOf(pointer string) []string {
	path := strings.Split(pointer, "/")[1:]
	for i, token := range path {
		if path[i] = unescapeToken.Replace(token); token == "*" {
			path[i] = jq.AnyItem
		}
	}
	return path
}

func pointerTo(path []string) (pointer string) {
	for _, name := range path {
		if name == jq.AnyItem {
			name = "*"
		}
		pointer += "/" + rawjson.EscapeToken(name)
	}
	return pointer
}

// Expressions returns the paths and jq programs, each for the version whose data it is about.
func (o *Outline) Expressions() (all []*Expression) {
	add := func(name string, of form, at []string, pointers ...string) {
		for _, pointer := range pointers {
			if path := pathOf(pointer); len(path) > 0 {
				all = append(all, &Expression{Name: name, OnData: true, At: append(slices.Clip(at), pointer), forSchemas: []jq.Mention{{Path: path}}, stored: &of})
			}
		}
	}
	for _, s := range o.Steps {
		name, at := fmt.Sprintf("the step for %s from version %d", s.Type, s.From), []string{s.Type}
		targets := slices.Sorted(slices.Values(slices.AppendSeq(slices.Collect(maps.Values(s.Rename)), maps.Values(s.Move))))
		named := slices.Concat(keysOf(s.Rename), keysOf(s.Move), s.Drop, keysOf(s.Convert))
		add(name, s.source(), at, slices.DeleteFunc(named, func(pointer string) bool { return anyOverlaps(targets, pathOf(pointer)) })...)
		targets = append(targets, keysOf(s.Default)...)
		if s.program == nil {
			add(name, s.result(), at, slices.DeleteFunc(targets, func(pointer string) bool { return anyOverlaps(s.Drop, pathOf(pointer)) })...)
			continue
		}
		changed := append(targets, keysOf(s.Convert)...)
		reads := slices.DeleteFunc(append([]jq.Mention{}, s.reads...), func(m jq.Mention) bool { return anyOverlaps(changed, m.Path) })
		all = append(all, &Expression{Name: name, Program: s.program, OnData: true, At: append(at, s.JQ), forSchemas: reads, stored: new(s.source())})
	}
	for _, r := range o.Tags {
		add(fmt.Sprintf("the rule for the tag %s of %s", r.Key, r.Type), form{r.Type, r.Version}, []string{"tags", r.Type}, r.Value)
	}
	for _, r := range o.Personal {
		add("the personal rule for "+r.Type, form{r.Type, r.Version}, []string{"personal", r.Type}, append(keysOf(r.Replace), r.Item)...)
	}
	return all
}

func (o *Outline) covers(category string) bool { return o.Category == "" || o.Category == category }

// forms returns those that the schemas and the steps of a category name.
func (d *Declared) forms(category string) (all []form) {
	for _, s := range d.Schemas {
		if s.Type != upcaster.Undeclared && (s.category == "" || s.category == category) {
			all = append(all, s.form)
		}
	}
	for _, o := range d.Outlines {
		for i := 0; i < len(o.Steps) && o.covers(category); i++ {
			all = append(all, o.Steps[i].source(), o.Steps[i].result())
		}
	}
	return all
}

// upcast returns the form in which readers get a stored one, and the steps that lead there.
func (d *Declared) upcast(category string, f form) (_ form, passed []*step) {
	for len(passed) < upcaster.StepsMax { // an invalid upcaster may have a cycle
		i := slices.IndexFunc(d.Outlines, func(o *Outline) bool { return o.covers(category) && o.from[f] != nil })
		if i < 0 {
			break
		}
		next := d.Outlines[i].from[f]
		f, passed = next.result(), append(passed, next)
	}
	return f, passed
}
