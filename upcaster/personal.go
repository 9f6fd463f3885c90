package upcaster

import (
	"encoding/json"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/rawjson"
)

// PersonalRulesMax is the highest number of rules for personal fields in one definition.
const PersonalRulesMax = 256

// allData, as the value of data, replaces all of an event's data.
const allData = "all"

// PersonalRule says which parts of an event, as it is stored, an erasure of a subject replaces.
// A rule without any says that the type has no personal fields.
type PersonalRule struct {
	Type    string // as stored
	Subject string // the key of the subject's tag

	category string // "": all
	version  uint32 // 0: all
	allData  bool
	data     []field
	metadata []field
	tagKeys  []string // of the stored tags that are dropped
	item     string   // the path of the subject's id in the items of a list; "": all items are the subject's

	id     ruleID        // of the declared rule
	origin *PersonalRule // the declared part, if this rule was derived from steps
}

type ruleID struct {
	upcaster string
	index    int
}

// field is a path with its replacement.
type field struct {
	text  string
	parts []rawjson.Pointer // between two parts the path has a *
	value json.RawMessage
}

func newField(text string, value []byte) field {
	return field{text: text, parts: splitAtStars(text), value: value}
}

func (p *PersonalRule) appliesTo(form typeVersion) bool {
	return p.Type == form.typ && (p.version == 0 || p.version == form.version)
}

// ChoosesItem reports whether the rule replaces only in the subject's own item of a list.
func (p *PersonalRule) ChoosesItem() bool { return p.item != "" }

// Fits reports whether the rule is for an event as it is stored.
func (p *PersonalRule) Fits(e *firn.Event) bool {
	return p.appliesTo(typeVersion{e.Type, version(e.Schema)}) &&
		!firn.IsSystem(e.Stream) && (p.category == "" || p.category == firn.Category(e.Stream))
}

// Parts returns the names of all parts that the rule can change.
func (p *PersonalRule) Parts() (names []string) {
	if p.allData {
		names = append(names, "data")
	}
	for _, f := range p.data {
		names = append(names, f.text)
	}
	for _, f := range p.metadata {
		names = append(names, "metadata "+f.text)
	}
	for _, key := range p.tagKeys {
		names = append(names, "tag "+key)
	}
	return names
}

func (r *reader) personalRules(n *yaml.Node, d *Definition) (rules []PersonalRule) {
	items := r.Items(n, "personal")
	if len(items) == 0 || len(items) > PersonalRulesMax {
		r.Fault(n, "there are %d rules for personal fields; use 1 to %d", len(items), PersonalRulesMax)
		return nil
	}
	for i, item := range items {
		p := r.personalRule(item, d.Category)
		p.id = ruleID{d.Name, i}
		r.checkGivesNoTag(item, &p, d.Tags)
		rules = append(rules, p)
	}
	return rules
}

func (r *reader) personalRule(n *yaml.Node, category string) PersonalRule {
	p := PersonalRule{category: category}
	for _, e := range r.Entries(n, "a rule for personal fields") {
		switch e.Key {
		case "type":
			p.Type, _ = r.Text(e.Value, "type")
		case "version":
			p.version = r.number(e.Value, "version")
		case "subject":
			p.Subject, _ = r.Text(e.Value, "subject")
		case "item":
			p.item = r.item(e.Value)
		case "replace":
			p.data = r.fields(e.Value, e.Key)
		case "metadata":
			p.metadata = r.fields(e.Value, e.Key)
		case "data":
			text, ok := r.Text(e.Value, "data")
			if p.allData = text == allData; ok && !p.allData {
				r.Fault(e.Value, "%q is not a valid value for data; use %s to erase all of the data, or list paths under replace", clip(text), allData)
			}
		case "tags":
			for _, item := range r.Items(e.Value, "tags") {
				key, _ := r.Text(item, "the key of a tag")
				if p.tagKeys = append(p.tagKeys, key); checkName(key) != "" {
					r.Fault(item, "tags: %q is not a valid tag key; use the part of the tag before its colon", clip(key))
				}
			}
		default:
			r.Fault(e.At, "unknown key %q; a rule for personal fields has type, version, subject, item, replace, metadata, data and tags", clip(e.Key))
		}
	}
	if why := checkType(p.Type); why != "" {
		r.Fault(n, "type: %s", why)
	}
	if checkName(p.Subject) != "" {
		r.Fault(n, "subject: %q is not a valid tag key; use the key of the tag that identifies the person, such as customer for customer:78", clip(p.Subject))
	}
	if p.allData && p.data != nil {
		r.Fault(n, "the rule has both replace and data: %s; use only one of them", allData)
	}
	if p.item != "" {
		r.checkWithinItem(n, &p)
	}
	return p
}

func (r *reader) item(n *yaml.Node) string {
	pointer, ok := r.path(n, "item")
	if !ok {
		return ""
	}
	if !path(pointer.String()).hasStar() {
		r.Fault(n, "item: %q has no *; use the path of the subject's id in a list, as in /guests/*/id", clip(pointer.String()))
		return ""
	}
	return pointer.String()
}

// checkWithinItem refuses a rule that chooses an item, and would still erase data of the others.
func (r *reader) checkWithinItem(n *yaml.Node, p *PersonalRule) {
	list := path(p.item).list()
	if p.allData {
		r.Fault(n, "the rule has both item and data: %s; list the item's paths under replace", allData)
	}
	for _, f := range p.data {
		if !path(f.text).startsWith(list) {
			r.Fault(n, "%s is not within the item %s; write the whole path, or give it a rule without item", clip(f.text), clip(string(list)))
		}
	}
}

// replacementDepthMax limits how deeply a replacement is nested.
const replacementDepthMax = 16

func (r *reader) fields(n *yaml.Node, what string) (fields []field) {
	for _, e := range r.Entries(n, what) {
		if _, ok := r.pointer(e.At, e.Key, false); !ok {
			continue
		}
		value, _ := r.JSON(e.Value, replacementDepthMax)
		fields = append(fields, newField(e.Key, value))
	}
	// Their order must not matter, because a stored erasure has them in another one.
	slices.SortFunc(fields, func(a, b field) int { return strings.Compare(a.text, b.text) })
	return fields
}

// splitAtStars splits a valid pointer at each token *.
func splitAtStars(text string) (parts []rawjson.Pointer) {
	part := ""
	for _, token := range append(strings.Split(text, "/")[1:], "*") {
		if token != "*" {
			part += "/" + token
			continue
		}
		p, _ := rawjson.ParsePointer(part)
		parts, part = append(parts, p), ""
	}
	return parts
}

// checkGivesNoTag refuses a replacement that would give all erased events the same tag.
func (r *reader) checkGivesNoTag(n *yaml.Node, p *PersonalRule, tags []TagRule) {
	for _, t := range tags {
		for _, f := range p.data {
			same := t.Type == p.Type && (t.from == f.text || t.from+"/*" == f.text)
			if same && !slices.Contains([]string{`""`, "null", "[]"}, string(f.value)) {
				r.Fault(n, `%s is the source of the tag %s, so its replacement must be "" or null, not %s`, clip(f.text), t.Key, clip(string(f.value)))
			}
		}
	}
}
