package mapping

import (
	"errors"
	"fmt"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonline"
	"github.com/firndb/firn/internal/encoding/lists"
)

// tagListBytesMax is room for an event's most and longest tags, escaped.
const tagListBytesMax = 8 * firn.EventTagsMax * firn.TagBytesMax

// tagList reads a value that lists tags. These all give course:c1 and student:s1:
//
//	["course:c1","student:s1"]
//	{"course":"c1","student":"s1"}
//	[{"key":"course","value":"c1"},{"key":"student","value":"s1"}]
//	{course:c1,student:s1}            an array of PostgreSQL
//	"course"=>"c1", "student"=>"s1"   an hstore
//	course:c1, student:s1             or with semicolons, or line breaks
func tagList(v Value) (tags []string, err error) {
	text := strings.TrimSpace(v.Text)
	switch {
	case isMissing(v):
		return nil, nil
	case len(text) > tagListBytesMax:
		return nil, fmt.Errorf("the list is %d bytes; an event can have at most %d tags of %d bytes", len(text), firn.EventTagsMax, firn.TagBytesMax)
	case text[0] == '[':
		return eachElement(text, func(element Value) ([]string, error) {
			if key := element.member("key"); element.Kind == JSON && key.Kind == String {
				return keyedTags(key.Text, element.member("value"))
			}
			return oneTag("", element)
		})
	case text[0] == '{' && jsonline.Valid([]byte(text)):
		return objectTags(text)
	case text[0] == '{' && strings.HasSuffix(text, "}"):
		text = arrayToCSV.Replace(text[1 : len(text)-1])
	case text[0] == '"' && strings.Contains(text, `"=>`):
		return objectTags("{" + hstoreToJSON.Replace(text) + "}")
	case !strings.ContainsAny(text, `,"`):
		text = strings.ReplaceAll(text, ";", ",")
	}
	for _, tag := range lists.Split(text) {
		if tag = strings.TrimSpace(tag); tag != "" {
			tags = append(tags, tag)
		}
	}
	return tags, nil
}

// arrayToCSV rewrites the escapes in an array of PostgreSQL.
var arrayToCSV = strings.NewReplacer(`\"`, `""`, `\\`, `\`)

// hstoreToJSON rewrites the arrows of an hstore, and passes over its escapes.
var hstoreToJSON = strings.NewReplacer(`\"`, `\"`, `\\`, `\\`, `"=>NULL`, `":null`, `"=>`, `":`)

func objectTags(text string) (tags []string, _ error) {
	members, err := jsonline.Members([]byte(text))
	for i := 0; err == nil && i < len(members); i++ {
		var some []string
		some, err = keyedTags(members[i].Name, valueOf(&members[i]))
		tags = append(tags, some...)
	}
	return tags, err
}

// keyedTags returns key:value, or for a JSON list one such tag for each element.
func keyedTags(key string, v Value) ([]string, error) {
	one := func(v Value) ([]string, error) { return oneTag(key+":", v) }
	if text := strings.TrimSpace(v.Text); v.Kind != String && strings.HasPrefix(text, "[") {
		return eachElement(text, one)
	}
	return one(v)
}

func oneTag(prefix string, v Value) ([]string, error) {
	switch v = v.scalar(); {
	case isMissing(v):
		return nil, nil
	case v.Kind == JSON && (v.isObject() || v.Text[0] == '['), v.Kind != String && strings.HasPrefix(v.Text, `{"`):
		return nil, fmt.Errorf("%#.40q is JSON, not a tag; select one of its fields", v.Text)
	}
	return []string{prefix + strings.TrimSpace(v.Text)}, nil
}

func eachElement(text string, convert func(Value) ([]string, error)) (tags []string, _ error) {
	elements, err := jsonline.Elements([]byte(text), firn.EventTagsMax)
	if _, tooMany := errors.AsType[jsonline.TooMany](err); tooMany {
		return nil, fmt.Errorf("%w; an event has at most that many tags", err)
	} else if err != nil {
		return nil, fmt.Errorf(`%#.40q is not a valid JSON list; write it like ["a","b"], or as a,b`, text)
	}
	for i := 0; err == nil && i < len(elements); i++ {
		var some []string
		some, err = convert(valueOf(&jsonline.Member{Value: elements[i]}))
		tags = append(tags, some...)
	}
	return tags, err
}

func isMissing(v Value) bool {
	text := strings.TrimSpace(v.Text)
	return text == "" || v.Kind == Cell && strings.EqualFold(text, "null")
}
