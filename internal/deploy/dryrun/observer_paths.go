package dryrun

import (
	"fmt"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonvalue"
	"github.com/firndb/firn/internal/encoding/rawjson"
	"github.com/firndb/firn/internal/spelling"
	"github.com/firndb/firn/upcaster"
)

// pathCount is about a path that an upcaster's step renames, moves, drops or converts. A step skips a
// missing value, so only a path that no event has is a mistake.
type pathCount struct {
	upcaster.StepPath
	pointer rawjson.Pointer

	events  uint64
	present bool
	first   instance
	near    string // a path that the first event has
}

func (w *observer) watchPaths(paths []upcaster.StepPath) {
	w.paths = map[string][]*pathCount{}
	for _, path := range paths {
		pointer, _ := rawjson.ParsePointer(path.Path) // the step has parsed it
		w.paths[path.Type] = append(w.paths[path.Type], &pathCount{StepPath: path, pointer: pointer})
	}
}

// addPaths looks at a stored event. The caller holds mu.
func (w *observer) addPaths(e *firn.Event) {
	var data rawjson.Value
	for _, c := range w.paths[e.Type] {
		if c.present || c.From != max(e.Schema, 1) {
			continue
		}
		if data.Kind() == rawjson.None {
			var err error
			if data, err = rawjson.Parse(e.Data, firn.EventBytesMax); err != nil {
				return // the step fails
			}
		}
		if c.present = data.Get(c.pointer) != nil; c.present {
			continue
		}
		if c.events++; c.first.take(e, w.options) {
			c.near = c.nearIn(&data)
		}
	}
}

func (c *pathCount) nearIn(data *rawjson.Value) string {
	end := strings.LastIndexByte(c.Path, '/')
	parent, _ := rawjson.ParsePointer(c.Path[:max(end, 0)]) // it is the beginning of one
	object := data.Get(parent)
	if object == nil {
		return ""
	}
	value, _ := jsonvalue.Decode(object.Bytes())
	fields, _ := value.(map[string]any)
	var names []string
	for name := range fields {
		if name = rawjson.EscapeToken(name); parent.String()+"/"+name != c.To {
			names = append(names, name)
		}
	}
	if near := spelling.Nearest(c.Path[end+1:], names); near != "" {
		return parent.String() + "/" + near
	}
	return ""
}

func (w *observer) pathNotes() (notes []string) {
	for typ, counts := range w.paths {
		for _, c := range counts {
			if !c.present && c.near != "" && !w.schemaLacks(nil, c.Path) {
				notes = append(notes, fmt.Sprintf("%s in the step for %s names %s, which is missing in %d of %s%s; did you mean %s?",
					c.Operation, typ, c.Path, c.events, Count(c.events, "event"), &c.first, c.near))
			}
		}
	}
	return capped(notes)
}
