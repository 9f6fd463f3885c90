package console

import (
	"bytes"
	"cmp"
	"strconv"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/internal/encoding/rawjson"
	"github.com/firndb/firn/snapshot/history"
)

// field is a leaf of a state.
type field struct {
	jsonapi.BlamedField
	Change string // "added", "changed", "removed" or ""
	Was    []byte
	Link   string // the view at the event that set it
	Source string // of a value that has no event
}

func (f field) Name() string { return fieldName(f.Path) }

func fieldName(pointer string) string {
	return cmp.Or(preview([]byte(strings.TrimPrefix(pointer, "/"))), "(whole state)")
}

// fieldOverheadBytes is about what a field takes besides its path.
const fieldOverheadBytes = 96

// leaves returns the fields below a JSON Pointer as blame does, but without their events.
func leaves(state []byte, within string) (fields []jsonapi.BlamedField, err error) {
	pointer, err := rawjson.ParsePointer(within)
	if err != nil {
		return nil, firn.Errorf(firn.ErrInvalid, "%v", err)
	}
	tree, err := rawjson.Parse(state, len(state))
	if err != nil {
		return nil, err
	}
	room := history.ReportBytesMax
	var add func(parent, step string, v *rawjson.Value)
	add = func(parent, step string, v *rawjson.Value) {
		if v == nil || room < 0 {
			return
		}
		switch path := parent + step; {
		case v.Len() == 0:
			room -= len(path) + fieldOverheadBytes
			fields = append(fields, jsonapi.BlamedField{Path: path, Value: v.Bytes()})
		case v.Kind() == rawjson.Array:
			for i := range v.Len() {
				add(path, "/"+strconv.Itoa(i), v.Item(i))
			}
		default:
			for name, member := range v.Members() {
				add(path, "/"+rawjson.EscapeToken(name.String()), member)
			}
		}
	}
	if add("", within, tree.Get(pointer)); room < 0 {
		return nil, firn.Errorf(firn.ErrTooLarge, "the state has too many fields to compare; select a part of it")
	}
	return fields, nil
}

// compareFields returns the fields of is, and after them those that only was has.
func compareFields(was, is []jsonapi.BlamedField) (fields []field) {
	before := make(map[string][]byte, len(was))
	for _, f := range was {
		before[f.Path] = f.Value
	}
	for _, f := range is {
		row := field{BlamedField: f}
		if old, existed := before[f.Path]; !existed {
			row.Change = "added"
		} else if !bytes.Equal(old, f.Value) {
			row.Change, row.Was = "changed", old
		}
		fields = append(fields, row)
		delete(before, f.Path)
		// An empty object or array that was filled has not been removed.
		for i, c := range f.Path {
			if c == '/' && isEmptyContainer(before[f.Path[:i]]) {
				delete(before, f.Path[:i])
			}
		}
	}
	for _, f := range was {
		if _, removed := before[f.Path]; removed {
			fields = append(fields, field{BlamedField: jsonapi.BlamedField{Path: f.Path}, Change: "removed", Was: f.Value})
		}
	}
	return fields
}

func isEmptyContainer(value []byte) bool { return string(value) == "{}" || string(value) == "[]" }
