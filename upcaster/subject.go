package upcaster

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/firndb/firn"
)

// Personal is all that is needed to erase the subjects with one key: the rules that derive their
// tags, and those for their personal fields. An erasure stores it, so that it can be made again
// in a store that was restored to before these were defined.
type Personal struct {
	parts []*Definition

	// These are not stored.
	gaps     map[string][]gap        // by category; "": the others
	untagged map[string][]Unfollowed // likewise
	doubts   map[string][]Unfollowed // likewise
}

// PersonalRules collects the rules for a key, and follows their paths through the steps to all
// other versions and names of their types. It returns nil if none declares personal fields.
func PersonalRules(key string, upcasters []*Definition) *Personal {
	p := &Personal{}
	for _, d := range upcasters {
		part := &Definition{Name: d.Name, Category: d.Category}
		part.Tags = slices.DeleteFunc(slices.Clone(d.Tags), func(t TagRule) bool { return t.Key != key })
		part.Personal = slices.DeleteFunc(slices.Clone(d.Personal), func(r PersonalRule) bool { return r.Subject != key })
		if len(part.Tags)+len(part.Personal) > 0 {
			p.parts = append(p.parts, part)
		}
	}
	if len(p.Types()) == 0 {
		return nil
	}
	p.follow(upcasters)
	return p
}

// rules yields the rules for personal fields, the declared ones first.
func (p *Personal) rules(yield func(*PersonalRule) bool) {
	for _, d := range p.parts {
		for i := range d.Personal {
			if !yield(&d.Personal[i]) {
				return
			}
		}
	}
}

// Only returns one of the rules that [PersonalRules] was given, and what was followed from it.
func (p *Personal) Only(declared *PersonalRule) *Personal {
	only := &Personal{}
	for _, d := range p.parts {
		part := *d
		part.Personal = slices.DeleteFunc(slices.Clone(d.Personal), func(r PersonalRule) bool { return r.id != declared.id })
		if len(part.Tags)+len(part.Personal) > 0 {
			only.parts = append(only.parts, &part)
		}
	}
	return only
}

// Fits reports whether a rule is for an event as it is stored.
func (p *Personal) Fits(e *firn.Event) bool {
	for rule := range p.rules {
		if rule.Fits(e) {
			return true
		}
	}
	return false
}

// ChoosesItems reports whether a rule chooses the subject's item of a list.
func (p *Personal) ChoosesItems() bool {
	return slices.ContainsFunc(slices.Collect(p.rules), (*PersonalRule).ChoosesItem)
}

// Types returns the stored types that have a rule for personal fields, sorted.
func (p *Personal) Types() (types []string) {
	for _, d := range p.parts {
		for i := range d.Personal {
			types = append(types, d.Personal[i].Type)
		}
	}
	slices.Sort(types)
	return slices.Compact(types)
}

// AppliesTo reports whether a rule for personal fields can fit events of a stream.
func (p *Personal) AppliesTo(stream string) bool {
	return slices.ContainsFunc(p.parts, func(d *Definition) bool {
		return len(d.Personal) > 0 && (d.Category == "" || d.Category == firn.Category(stream))
	})
}

// DerivesAs reports whether some upcasters have all of its rules for tags.
func (p *Personal) DerivesAs(upcasters []*Definition) bool {
	known := map[string]bool{}
	for _, d := range upcasters {
		for i := range d.Tags {
			known[d.Tags[i].String()] = true
		}
	}
	return !slices.ContainsFunc(p.parts, func(d *Definition) bool {
		return slices.ContainsFunc(d.Tags, func(t TagRule) bool { return !known[t.String()] })
	})
}

// Concerns reports whether a stored event has a subject's tag, stored or derived.
func (p *Personal) Concerns(e *firn.Event, subject string) bool {
	return slices.Contains(p.tags(e), subject)
}

// Subjects returns all tags for which [Personal.Concerns] holds.
func (p *Personal) Subjects(e *firn.Event) []string { return p.tags(e) }

// OtherSubjects reports whether a stored event has another tag with the subject's key.
func (p *Personal) OtherSubjects(e *firn.Event, subject string) bool {
	return len(p.otherSubjects(e, subject)) > 0
}

// ChangesOthers reports whether erasing a subject from a stored event replaces something that erasing
// another of its subjects would replace too. That other one has a tag, or an item in a list.
func (p *Personal) ChangesOthers(e *firn.Event, subject string) bool {
	key, id, _ := strings.Cut(subject, ":")
	ownsNoItem := key + ":\x00"
	changed := p.Apply(new(*e), ownsNoItem).Changed
	if len(changed) > 0 && p.OtherSubjects(e, subject) {
		return true
	}
	for idPath, listed := range listedIDs(e, key) {
		list := path(idPath).list()
		reachesList := func(part string) bool {
			return part == "data" || path(part).startsWith(list) || list.startsWith(path(part))
		}
		if listed.hasOtherThan(id) && slices.ContainsFunc(changed, reachesList) {
			return true
		}
	}
	return false
}

// idList has the ids of a list's items.
type idList struct {
	ids       map[string]bool
	ofPeople  bool // its path names the subject's key, as /guests/*/id and /beds/*/guest_id do for guest
	mayBeName bool // its field is just the key, as in /beds/*/guest
}

// hasOtherThan takes any other list, such as /addresses/*/id, for one of people if it has the subject's id.
func (l *idList) hasOtherThan(id string) bool {
	if l.ids[id] {
		return len(l.ids) > 1
	}
	return l.ofPeople && (len(l.ids) > 1 || !l.mayBeName)
}

// listedIDs returns the ids in an event's lists, by their path.
func listedIDs(e *firn.Event, key string) map[string]*idList {
	plain := func(name string) string { return strings.ToLower(strings.ReplaceAll(name, "_", "")) }
	all, key := map[string]*idList{}, plain(key)
	for t := range textsOf(e) {
		n := len(t.keys)
		if t.part != "" || t.isKey || t.text == "" || n < 3 || !slices.Contains(t.keys[:n-1], "*") {
			continue
		}
		name, owner := plain(t.keys[n-1]), plain(t.keys[n-2])
		if owner == "*" {
			owner = plain(t.keys[n-3])
		}
		if name == key || name == key+"id" || name == "id" {
			at := t.pathWith(func(int, string) bool { return false })
			if all[at] == nil {
				all[at] = &idList{ids: map[string]bool{}, ofPeople: name != "id" || owner == key || owner == key+"s", mayBeName: name == key}
			}
			all[at].ids[t.text] = true
		}
	}
	return all
}

func (p *Personal) otherSubjects(e *firn.Event, subject string) []string {
	key, _, _ := strings.Cut(subject, ":")
	return slices.DeleteFunc(p.tags(e), func(tag string) bool { return tag == subject || !strings.HasPrefix(tag, key+":") })
}

func (p *Personal) tags(e *firn.Event) []string {
	tags := slices.Clone(e.Tags)
	for _, d := range p.parts {
		for i := range d.Tags {
			tags = d.Tags[i].AppendTags(tags, e.Stream, Shape{Type: e.Type, Schema: e.Schema, ContentType: e.ContentType, Data: e.Data})
		}
	}
	return tags
}

// Apply erases a subject, such as "customer:78", from a stored event by every rule that fits.
// It changes no bytes that the event shares.
func (p *Personal) Apply(e *firn.Event, subject string) Outcome {
	x := erasing{stored: *e, event: e, subject: subject}
	for rule := range p.rules {
		if rule.Fits(e) {
			x.apply(rule)
		}
	}
	return x.Outcome
}

// EraseSubject is like [Personal.Apply], and returns the names of the parts that have changed.
// ruled is false if no rule could be applied.
func (p *Personal) EraseSubject(e *firn.Event, subject string) (changed []string, ruled bool) {
	o := p.Apply(e, subject)
	return o.Changed, o.Ruled
}

// Erase is like [Personal.EraseSubject], but cannot apply rules that choose an item.
func (p *Personal) Erase(e *firn.Event) (changed []string, ruled bool) { return p.EraseSubject(e, "") }

// The rules as a definition has them. JSON is YAML, so [ParseOutline] reads them.
type (
	partText struct {
		Upcaster string         `json:"upcaster"`
		Category string         `json:"category,omitempty"`
		Tags     []tagText      `json:"tags,omitempty"`
		Personal []personalText `json:"personal,omitempty"`
	}
	tagText struct {
		Type    string `json:"type"`
		Version uint32 `json:"version,omitempty"`
		Key     string `json:"key"`
		Value   string `json:"value"`
	}
	personalText struct {
		Type     string                     `json:"type"`
		Version  uint32                     `json:"version,omitempty"`
		Subject  string                     `json:"subject"`
		Item     string                     `json:"item,omitempty"`
		Replace  map[string]json.RawMessage `json:"replace,omitempty"`
		Metadata map[string]json.RawMessage `json:"metadata,omitempty"`
		Data     string                     `json:"data,omitempty"`
		Tags     []string                   `json:"tags,omitempty"`
	}
)

// MarshalJSON returns an array of upcasters that have only these rules.
func (p *Personal) MarshalJSON() ([]byte, error) {
	parts := make([]partText, len(p.parts))
	for i, d := range p.parts {
		parts[i] = partText{Upcaster: d.Name, Category: d.Category}
		for _, t := range d.Tags {
			parts[i].Tags = append(parts[i].Tags, tagText{t.Type, t.version, t.Key, t.from})
		}
		for _, r := range d.Personal {
			text := personalText{Type: r.Type, Version: r.version, Subject: r.Subject, Item: r.item, Replace: byPath(r.data), Metadata: byPath(r.metadata), Tags: r.tagKeys}
			if r.allData {
				text.Data = allData
			}
			parts[i].Personal = append(parts[i].Personal, text)
		}
	}
	return json.Marshal(parts)
}

func byPath(fields []field) map[string]json.RawMessage {
	values := map[string]json.RawMessage{}
	for _, f := range fields {
		values[f.text] = f.value
	}
	return values
}

// ParsePersonal parses what [Personal.MarshalJSON] returns. The error is an ErrInvalid.
func ParsePersonal(text []byte) (*Personal, error) {
	var parts []json.RawMessage
	if err := json.Unmarshal(text, &parts); err != nil {
		return nil, firn.Errorf(firn.ErrInvalid, "the rules of an erasure must be an array of upcasters: %v", err)
	}
	p := &Personal{}
	for _, part := range parts {
		d, err := ParseOutline(part)
		if err != nil {
			return nil, err
		}
		d.linkFollowed()
		p.parts = append(p.parts, d)
	}
	if len(p.Types()) == 0 {
		return nil, firn.Errorf(firn.ErrInvalid, "the rules of an erasure declare no personal fields")
	}
	return p, nil
}
