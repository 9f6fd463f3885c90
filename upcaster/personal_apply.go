package upcaster

import (
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/cloudevents"
	"github.com/firndb/firn/internal/encoding/rawjson"
)

// Outcome is what the rules for personal fields have done to one event.
type Outcome struct {
	Ruled   bool        // a rule could be applied
	Changed []string    // the parts that differ afterwards, by their names in this event
	Paths   []PathMatch // each declared part that applies to the event, once

	erasedBefore bool     // a part looks as an erasure leaves it
	unchosen     string   // a rule's item, if its list has items and none is the subject's
	unparsed     []string // the parts of the rules that need JSON, which the event does not have
}

// PathMatch says whether an event has a declared part, under any of the names that steps give it.
// A part that is erased already, or lies in a null or in an empty list, counts as matched.
type PathMatch struct {
	Type, Path string // as the rule declares them; see [PersonalRule.Parts]
	Matched    bool
}

func (o *Outcome) match(rule *PersonalRule, part string, matched bool) {
	m := PathMatch{rule.Type, part, matched}
	if rule.origin != nil {
		m.Type, m.Path = rule.origin.Type, rule.origin.Parts()[0]
	}
	i := slices.IndexFunc(o.Paths, func(known PathMatch) bool { return known.Type == m.Type && known.Path == m.Path })
	if i < 0 {
		o.Paths = append(o.Paths, m)
	} else if matched {
		o.Paths[i].Matched = true
	}
}

func (o *Outcome) change(part string) {
	if !slices.Contains(o.Changed, part) {
		o.Changed = append(o.Changed, part)
	}
}

// erasing applies rules to one event. Each rule looks for its parts in the event as it was
// stored, because an earlier rule may have replaced the id by which it chooses an item.
type erasing struct {
	Outcome
	stored  firn.Event
	event   *firn.Event
	subject string // the tag; "": unknown
}

// apply applies a rule that fits the event, either wholly or not at all.
func (x *erasing) apply(rule *PersonalRule) {
	if rule.item != "" && x.subject == "" {
		return
	}
	var data, metadata document
	if len(rule.data) > 0 && len(x.event.Data) > 0 {
		if !cloudevents.IsJSON(x.event.ContentType) || !data.parse(x.stored.Data, x.event.Data) {
			x.unparsed = append(x.unparsed, rule.Parts()...)
			return
		}
	}
	if len(rule.metadata) > 0 && len(x.event.Metadata) > 0 && !metadata.parse(x.stored.Metadata, x.event.Metadata) {
		x.unparsed = append(x.unparsed, rule.Parts()...)
		return
	}
	x.Ruled = true
	if rule.allData {
		x.removeData(rule)
	}
	if x.replace(rule, &data, rule.data, "", rule.item) {
		x.event.Data = data.current.Append(nil)
	}
	if x.replace(rule, &metadata, rule.metadata, "metadata ", "") {
		x.event.Metadata = metadata.current.Append(nil)
	}
	for _, key := range rule.tagKeys {
		x.dropTags(rule, key)
	}
}

// document is an event's data or metadata.
type document struct{ stored, current rawjson.Value }

func (d *document) parse(stored, current []byte) (ok bool) {
	var err error
	if d.stored, err = rawjson.Parse(stored, dataBytesMax); err != nil {
		return false
	}
	d.current, err = rawjson.Parse(current, dataBytesMax)
	return err == nil
}

func (x *erasing) removeData(rule *PersonalRule) {
	x.match(rule, "data", true)
	var empty []byte
	if cloudevents.IsJSON(x.event.ContentType) {
		empty = []byte("{}")
	}
	if string(empty) == string(x.event.Data) {
		x.erasedBefore = true
		return
	}
	x.change("data")
	x.event.Data = empty
}

func (x *erasing) dropTags(rule *PersonalRule, key string) {
	ownOnly := rule.item != "" && key == rule.Subject
	dropped := func(tag string) bool {
		has, _, _ := strings.Cut(tag, ":")
		return has == key && (!ownOnly || tag == x.subject)
	}
	x.match(rule, "tag "+key, x.stored.Erased || slices.ContainsFunc(x.stored.Tags, dropped))
	x.erasedBefore = x.erasedBefore || !slices.ContainsFunc(x.stored.Tags, dropped)
	if slices.ContainsFunc(x.event.Tags, dropped) {
		x.change("tag " + key)
	}
	x.event.Tags = slices.DeleteFunc(slices.Clone(x.event.Tags), dropped)
}

// replace replaces fields in a document, and reports whether that has changed it.
func (x *erasing) replace(rule *PersonalRule, doc *document, fields []field, label, item string) (changed bool) {
	_, id, _ := strings.Cut(x.subject, ":")
	for _, f := range fields {
		w := fieldWalk{field: f, item: splitAtStars(item), id: id}
		w.replace(&doc.stored, &doc.current, 0)
		x.match(rule, label+f.text, w.matched)
		x.erasedBefore = x.erasedBefore || w.erasedBefore
		if w.items > 0 && !w.chosen {
			x.unchosen = item
		}
		if w.changed {
			x.change(label + f.text)
			changed = true
		}
	}
	return changed
}

// fieldWalk replaces one field in one document.
type fieldWalk struct {
	field
	item []rawjson.Pointer // the rule's, split like the field's path
	id   string            // the subject's

	matched, changed, erasedBefore bool

	items  int // to choose from
	chosen bool
}

// replace replaces what the path leads to from its n-th part on. It adds nothing that is missing,
// and leaves null as it is. current is nil inside a value that was replaced before.
func (w *fieldWalk) replace(stored, current *rawjson.Value, n int) {
	if endsInNull(stored, w.parts[n]) {
		w.matched, w.erasedBefore = true, w.erasedBefore || string(w.value) == "null"
		return
	}
	if stored = stored.Get(w.parts[n]); stored == nil {
		return
	}
	if current != nil {
		current = current.Get(w.parts[n])
	}
	if current == nil || current.Kind() == rawjson.Null {
		current = &rawjson.Value{}
	}
	if n == len(w.parts)-1 {
		w.matched = true
		replacement, _ := rawjson.Parse(w.value, dataBytesMax) // it was checked with the rule
		w.erasedBefore = w.erasedBefore || string(stored.Bytes()) == string(replacement.Bytes())
		if current.Kind() != rawjson.None && string(current.Bytes()) != string(replacement.Bytes()) {
			*current, w.changed = replacement, true
		}
		return
	}
	switch stored.Kind() {
	case rawjson.Array:
		for i := range stored.Len() {
			if w.chooses(stored.Item(i), "", n) {
				w.replace(stored.Item(i), current.Item(i), n+1)
			}
		}
	case rawjson.Object:
		for name, member := range stored.Members() {
			if w.chooses(member, name.String(), n) {
				w.replace(member, current.Member(name), n+1)
			}
		}
	default:
		return
	}
	w.matched = w.matched || stored.Len() == 0
}

// chooses reports whether the * after the path's n-th part stands for a value. name is the
// value's name in an object.
func (w *fieldWalk) chooses(v *rawjson.Value, name string, n int) bool {
	if n != len(w.item)-2 {
		return true
	}
	own := w.isSubjects(v, name)
	w.items, w.chosen = w.items+1, w.chosen || own
	return own
}

func (w *fieldWalk) isSubjects(v *rawjson.Value, name string) bool {
	toID := w.item[len(w.item)-1]
	if toID.IsRoot() && name != "" {
		return name == w.id
	}
	id := v.Get(toID)
	return id != nil && scalarText(id) == w.id
}

// endsInNull reports whether there is a null at a path, or on the way to it.
func endsInNull(v *rawjson.Value, p rawjson.Pointer) bool {
	for at := path(p.String()); ; at = at.parent() {
		if found := v.Get(at.pointer()); found != nil {
			return found.Kind() == rawjson.Null
		}
	}
}
