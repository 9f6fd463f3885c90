package console

import (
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

// markFields marks the fields that a patch has written, and adds a row for each value that it has removed.
// The path of an addition or a replacement is valid in the patched state.
func markFields(is []jsonapi.BlamedField, patch []jsonapi.PatchOperation) (fields []field) {
	var removed []field
	lists := map[string]bool{}
	for _, f := range is {
		lists[f.Path] = string(f.Value) == "[]"
		for i := range f.Path {
			if strings.HasPrefix(f.Path[i:]+"/", "/0/") {
				lists[f.Path[:i]] = true
			}
		}
	}
	written := make(map[string]*jsonapi.PatchOperation, len(patch))
	for i, op := range patch {
		if op.Value != nil {
			written[op.Path] = &patch[i]
		}
		if op.Value == nil || op.Was != nil && hasFields(op.Value) {
			removed = append(removed, field{BlamedField: jsonapi.BlamedField{Path: removedPath(&op, lists)}, Change: "removed", Was: op.Was})
		}
	}
	for _, f := range is {
		row := field{BlamedField: f}
		for i, c := range f.Path + "/" {
			if c == '/' && written[f.Path[:i]] != nil {
				row.Change = "added"
			}
		}
		if op := written[f.Path]; op != nil && op.Was != nil {
			row.Change, row.Was = "changed", op.Was
		}
		fields = append(fields, row)
	}
	return append(fields, removed...)
}

// removedPath leaves out the index of a list's item. A patch counts it after its earlier operations,
// so it is that of neither state.
func removedPath(op *jsonapi.PatchOperation, lists map[string]bool) string {
	if parent, _, _ := strings.CutLast(op.Path, "/"); op.Value == nil && lists[parent] {
		return parent + "/…"
	}
	return op.Path
}

// hasFields takes compact JSON.
func hasFields(value []byte) bool {
	return len(value) > len("{}") && (value[0] == '{' || value[0] == '[')
}
