package upcaster

import (
	"encoding/json"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/cloudevents"
	"github.com/firndb/firn/internal/rawjson"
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
}

// field is a path with its replacement.
type field struct {
	text  string
	parts []rawjson.Pointer // between two parts the path has a *
	value json.RawMessage
}

// Fits reports whether the rule is for an event as it is stored.
func (p *PersonalRule) Fits(e *firn.Event) bool {
	return e.Type == p.Type && (p.version == 0 || p.version == version(e.Schema)) &&
		!firn.IsSystem(e.Stream) && (p.category == "" || p.category == firn.Category(e.Stream))
}

// Parts returns the names of all parts that [PersonalRule.Erase] can change.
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

// Erase replaces the personal parts of an event that the rule fits, and returns the names of those
// that have changed. It changes no bytes that the event shares. ok is false if a path is to be
// replaced in something that is no JSON; the event then stays as it is.
func (p *PersonalRule) Erase(e *firn.Event) (changed []string, ok bool) {
	data, isJSON := e.Data, cloudevents.IsJSON(e.ContentType)
	if p.allData {
		if data = nil; isJSON {
			data = []byte("{}")
		}
		if string(data) != string(e.Data) {
			changed = append(changed, "data")
		}
	} else if len(p.data) > 0 && len(data) > 0 {
		if data, changed, ok = replace(data, p.data, "", changed); !ok || !isJSON {
			return nil, false
		}
	}
	metadata := e.Metadata
	if len(p.metadata) > 0 && len(metadata) > 0 {
		if metadata, changed, ok = replace(metadata, p.metadata, "metadata ", changed); !ok {
			return nil, false
		}
	}
	e.Data, e.Metadata = data, metadata
	e.Tags = slices.DeleteFunc(slices.Clone(e.Tags), func(tag string) bool {
		key, _, _ := strings.Cut(tag, ":")
		dropped := slices.Contains(p.tagKeys, key)
		if dropped {
			changed = append(changed, "tag "+key)
		}
		return dropped
	})
	return changed, true
}

// replace returns a document with the fields that it has replaced, and adds their names to changed.
func replace(text []byte, fields []field, label string, changed []string) (_ []byte, _ []string, ok bool) {
	doc, err := rawjson.Parse(text, dataBytesMax)
	if err != nil {
		return nil, nil, false
	}
	before := len(changed)
	for _, f := range fields {
		if f.replaceIn(&doc, f.parts) {
			changed = append(changed, label+f.text)
		}
	}
	if len(changed) == before {
		return text, changed, true
	}
	return doc.Append(nil), changed, true
}

// replaceIn replaces what the rest of the path leads to. It adds nothing that is missing, and
// leaves null as it is.
func (f *field) replaceIn(v *rawjson.Value, parts []rawjson.Pointer) (changed bool) {
	if v = v.Get(parts[0]); v == nil || v.Kind() == rawjson.Null {
		return false
	}
	if len(parts) == 1 {
		replacement, _ := rawjson.Parse(f.value, dataBytesMax) // it was checked with the rule
		changed, *v = !v.SameText(&replacement), replacement
		return changed
	}
	switch v.Kind() {
	case rawjson.Array:
		for i := range v.Len() {
			changed = f.replaceIn(v.Item(i), parts[1:]) || changed
		}
	case rawjson.Object:
		for _, member := range v.Members() {
			changed = f.replaceIn(member, parts[1:]) || changed
		}
	}
	return changed
}

func (r *reader) personalRules(n *yaml.Node, d *Definition) (rules []PersonalRule) {
	items := r.Items(n, "personal")
	if len(items) == 0 || len(items) > PersonalRulesMax {
		r.Fault(n, "%d rules for personal fields; give 1 to %d", len(items), PersonalRulesMax)
		return nil
	}
	for _, item := range items {
		p := r.personalRule(item, d.Category)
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
		case "replace":
			p.data = r.fields(e.Value, e.Key)
		case "metadata":
			p.metadata = r.fields(e.Value, e.Key)
		case "data":
			text, ok := r.Text(e.Value, "data")
			if p.allData = text == allData; ok && !p.allData {
				r.Fault(e.Value, "data: %q; write %s to erase all of the data, or name paths under replace", clip(text), allData)
			}
		case "tags":
			for _, item := range r.Items(e.Value, "tags") {
				key, _ := r.Text(item, "the key of a tag")
				if p.tagKeys = append(p.tagKeys, key); checkName(key) != "" {
					r.Fault(item, "tags: %q; give the key of a tag, which is the part before its colon", clip(key))
				}
			}
		default:
			r.Fault(e.At, "unknown key %q; a rule for personal fields has type, version, subject, replace, metadata, data and tags", clip(e.Key))
		}
	}
	if why := checkType(p.Type); why != "" {
		r.Fault(n, "type: %s", why)
	}
	if checkName(p.Subject) != "" {
		r.Fault(n, "subject: %q; give the key of the tag that names the person, such as customer for customer:78", clip(p.Subject))
	}
	if p.allData && p.data != nil {
		r.Fault(n, "the rule has both replace and data: %s; give one of them", allData)
	}
	return p
}

// replacementDepthMax limits how deeply a replacement is nested.
const replacementDepthMax = 16

func (r *reader) fields(n *yaml.Node, what string) (fields []field) {
	for _, e := range r.Entries(n, what) {
		if _, ok := r.pointer(e.At, e.Key, false); !ok {
			continue
		}
		f := field{text: e.Key, parts: splitAtStars(e.Key)}
		f.value, _ = r.JSON(e.Value, replacementDepthMax)
		fields = append(fields, f)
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
				r.Fault(n, `%s gives the tag %s, so its replacement must be "" or null, not %s`, clip(f.text), t.Key, clip(string(f.value)))
			}
		}
	}
}
