package rest

import (
	"bytes"
	"context"
	"encoding"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/internal/encoding/jsonline"
)

// ErrContentType is the error for a body that is not declared as JSON.
var ErrContentType = errors.New("the body has an unsupported content type")

const ndjson = "application/x-ndjson"

// membersMax is more than any body has.
const membersMax = 64

func (c *Call) hasType(name string) bool {
	given, _, _ := strings.Cut(c.Request.Header.Get("Content-Type"), ";")
	return strings.EqualFold(strings.TrimSpace(given), name)
}

// text returns the body without a byte order mark, which Windows tools write.
func (c *Call) text() []byte { return bytes.TrimPrefix(c.Body, []byte("\uFEFF")) }

func (c *Call) members() ([]jsonline.Member, error) {
	if len(c.Body) == 0 {
		return nil, invalid("the request has no body; send one JSON object, as described in /openapi.json")
	}
	if !c.hasType(firn.JSON) && !c.isLine {
		return nil, ErrContentType
	}
	members, err := jsonline.MembersUpTo(c.text(), membersMax)
	if err != nil {
		return nil, invalid("invalid body: %v; send one JSON object, as described in /openapi.json", err)
	}
	return members, nil
}

// withBody decodes the body for a handler.
func withBody[T, R any](handle func(context.Context, *Call, *T) (*R, error)) Handler {
	return withoutBody(func(ctx context.Context, c *Call) (*R, error) {
		body, err := decodeBody[T](c)
		if err != nil {
			return nil, err
		}
		return handle(ctx, c, body)
	})
}

// withoutBody is for a handler that takes no body, or parses it itself.
func withoutBody[R any](handle func(context.Context, *Call) (*R, error)) Handler {
	return func(ctx context.Context, c *Call) (any, error) {
		result, err := handle(ctx, c)
		if result == nil { // in an interface, a nil pointer would not be nil
			return nil, err
		}
		return result, err
	}
}

func decodeBody[T any](c *Call) (*T, error) {
	members, err := c.members()
	if err != nil {
		return nil, err
	}
	body := new(T)
	return body, decodeObject("", members, reflect.ValueOf(body).Elem())
}

// decodeObject fills a struct. Unlike encoding/json it refuses members that are missing,
// repeated or misspelt, limits lists, and names the place and the value of a mistake.
func decodeObject(path string, members []jsonline.Member, into reflect.Value) error {
	fields := fieldsOf(into.Type())
	known := make([]string, 0, len(fields))
	var missing error
	for _, field := range fields {
		name := field.name
		if field.Tag.Get("openapi") != "-" {
			known = append(known, name)
		}
		i := slices.IndexFunc(members, func(m jsonline.Member) bool { return m.Name == name })
		if i >= 0 && field.refusesEmpty && slices.Contains([]string{`""`, "null"}, string(members[i].Value)) {
			return invalid("%s%s is %s; set a value, or omit it", path, name, members[i].Value)
		}
		if i >= 0 && (!members[i].IsNull() || field.Type == reflect.TypeFor[json.RawMessage]()) {
			if err := decodeValue(path+name, members[i].Value, into.FieldByIndex(field.Index)); err != nil {
				return err
			}
		} else if !field.optional && missing == nil {
			missing = invalid("%s%s is missing; add it to the body", path, name)
		}
	}
	for _, m := range members {
		if !slices.ContainsFunc(fields, func(f bodyField) bool { return f.name == m.Name }) {
			return invalid("unknown field %.80q; valid fields are %s", path+m.Name, strings.Join(known, ", "))
		}
	}
	return missing
}

// bodyField is a field of a struct that a body fills.
type bodyField struct {
	reflect.StructField
	name                   string
	optional, refusesEmpty bool
}

// bodyFields has the []bodyField of each reflect.Type, because a list has many objects of one type.
var bodyFields sync.Map

func fieldsOf(t reflect.Type) []bodyField {
	known, _ := bodyFields.Load(t)
	fields, ok := known.([]bodyField)
	if ok {
		return fields
	}
	for _, field := range reflect.VisibleFields(t) {
		if !field.Anonymous {
			name, optional := strings.CutSuffix(field.Tag.Get("json"), ",omitzero")
			fields = append(fields, bodyField{field, name, optional, field.Tag.Get("empty") == "refused"})
		}
	}
	bodyFields.Store(t, fields)
	return fields
}

func decodeValue(path string, text []byte, into reflect.Value) error {
	target := into.Addr().Interface()
	if d, ok := target.(*time.Duration); ok {
		target = (*jsonapi.Duration)(d)
	}
	_, ownJSON := target.(json.Unmarshaler)
	_, ownText := target.(encoding.TextUnmarshaler)
	switch {
	case ownJSON || ownText:
	case into.Kind() == reflect.Struct:
		members, err := jsonline.MembersUpTo(text, membersMax)
		if err != nil {
			return invalid("%s is %.40s: %v", path, text, err)
		}
		return decodeObject(path+".", members, into)
	case into.Type() == reflect.TypeFor[*[]string]():
		into.Set(reflect.ValueOf(new([]string)))
		return decodeValue(path, text, into.Elem())
	case into.Kind() == reflect.Slice:
		all, err := elements(path, text)
		into.Set(reflect.MakeSlice(into.Type(), len(all), len(all)))
		for i := 0; err == nil && i < len(all); i++ {
			err = decodeValue(fmt.Sprintf("%s[%d]", path, i), all[i], into.Index(i))
		}
		return err
	}
	err := json.Unmarshal(text, target)
	if mismatch, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		want := "a string"
		if mismatch.Type.Kind() == reflect.Bool {
			want = "true or false"
		} else if into.CanUint() {
			want = fmt.Sprintf("a non-negative integer of at most %d bits", into.Type().Bits())
		}
		return invalid("%s is %.40s; it must be %s", path, text, want)
	}
	if err != nil {
		return invalid("%s: %.300v", path, err)
	}
	return nil
}

func elements(path string, text []byte) ([][]byte, error) {
	all, err := jsonline.Elements(text, firn.AppendEventsMax)
	if _, ok := errors.AsType[jsonline.TooMany](err); ok {
		return nil, firn.Errorf(firn.ErrTooLarge, "%s is %v; split the request", path, err)
	}
	if err != nil {
		return nil, invalid("%s is %.40s; it must be a list", path, text)
	}
	return all, nil
}
