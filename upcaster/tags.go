package upcaster

import (
	"fmt"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/cloudevents"
	"github.com/firndb/firn/internal/encoding/rawjson"
)

// TagRulesMax is the highest number of rules for tags in one definition.
const TagRulesMax = 256

// fromStream, in place of a path, takes a tag's value from the stream's name.
const fromStream = "stream"

// TagRule derives tags of the form "key:value" from events as they are stored. Every
// replica runs it to judge conditions, so what it gives for an event must never change,
// and it has neither jq nor the results of steps.
type TagRule struct {
	Key  string
	Type string // as stored

	category string // "": all
	version  uint32 // 0: all
	from     string
	path     rawjson.Pointer
}

// String identifies what the rule does. Stores keep its hash, so it must never change.
func (t *TagRule) String() string {
	return fmt.Sprintf("%+q %+q %d %+q %+q", t.category, t.Type, t.version, t.Key, t.from)
}

// AppendTags appends the tags of a stored event: one for a string, a number or a boolean,
// and one for each of these in an array. It leaves out what would be no valid tag.
func (t *TagRule) AppendTags(tags []string, stream string, in Shape) []string {
	if in.Type != t.Type || t.version != 0 && t.version != version(in.Schema) ||
		firn.IsSystem(stream) || t.category != "" && t.category != firn.Category(stream) {
		return tags
	}
	if t.from == fromStream {
		_, id, _ := strings.Cut(stream, "-")
		return t.appendTag(tags, id)
	}
	if !cloudevents.IsJSON(in.ContentType) {
		return tags
	}
	doc, err := rawjson.Parse(in.Data, dataBytesMax)
	if err != nil {
		return tags
	}
	switch v := doc.Get(t.path); {
	case v == nil:
	case v.Kind() == rawjson.Array:
		for i := range v.Len() {
			tags = t.appendTag(tags, scalarText(v.Item(i)))
		}
	default:
		tags = t.appendTag(tags, scalarText(v))
	}
	return tags
}

func (t *TagRule) appendTag(tags []string, value string) []string {
	if tag := t.Key + ":" + value; value != "" && firn.CheckTags([]string{tag}) == nil {
		return append(tags, tag)
	}
	return tags
}

func scalarText(v *rawjson.Value) string {
	switch v.Kind() {
	case rawjson.String:
		return v.Text()
	case rawjson.Number, rawjson.Bool:
		return string(v.Bytes())
	}
	return ""
}

// withDerivedTags returns the tags of a stored event, and those that the rules add.
func (r *Registry) withDerivedTags(e *firn.Event) []string {
	var derived []string
	for i := range r.tags {
		derived = r.tags[i].AppendTags(derived, e.Stream, Shape{Type: e.Type, Schema: e.Schema, ContentType: e.ContentType, Data: e.Data})
	}
	slices.Sort(derived)
	return slices.Concat(e.Tags, slices.DeleteFunc(slices.Compact(derived), func(tag string) bool { return slices.Contains(e.Tags, tag) }))
}

func (r *reader) tagRules(n *yaml.Node, category string) (rules []TagRule) {
	items := r.Items(n, "tags")
	if len(items) == 0 || len(items) > TagRulesMax {
		r.Fault(n, "there are %d rules for tags; use 1 to %d", len(items), TagRulesMax)
		return nil
	}
	for _, item := range items {
		rules = append(rules, r.tagRule(item, category))
	}
	return rules
}

func (r *reader) tagRule(n *yaml.Node, category string) TagRule {
	t := TagRule{category: category}
	for _, e := range r.Entries(n, "a rule for tags") {
		switch e.Key {
		case "type":
			t.Type, _ = r.Text(e.Value, "type")
		case "version":
			t.version = r.number(e.Value, "version")
		case "key":
			t.Key, _ = r.Text(e.Value, "key")
		case "value":
			if t.from, _ = r.Text(e.Value, "value"); t.from != fromStream {
				t.path, _ = r.pointer(e.Value, t.from, true)
			}
		default:
			r.Fault(e.At, "unknown key %q; a rule for tags has type, version, key and value", clip(e.Key))
		}
	}
	if why := checkType(t.Type); why != "" {
		r.Fault(n, "type: %s", why)
	}
	if why := checkName(t.Key); why != "" {
		r.Fault(n, "key: %q: %s", clip(t.Key), why)
	}
	if t.from == "" {
		r.Fault(n, "the rule requires a value; use a path, such as /room, or the word %s", fromStream)
	}
	return t
}
