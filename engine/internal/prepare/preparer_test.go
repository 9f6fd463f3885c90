//go:build integration

package prepare

import (
	"fmt"
	"reflect"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/record"
)

func TestDraftsDoNotDependOnWhoPreparesThem(t *testing.T) {
	var p Preparer
	for _, count := range []int{1, 20, 400, 3, 60} { // 400 appends exceed aheadMax
		var items []command.Item
		for i := range count {
			w := command.Write{Stream: fmt.Append(nil, "s-", i), Lenient: i%2 == 0, Records: [][]byte{[]byte("malformed")}}
			for j := range i % 50 {
				w.Records = append(w.Records, record.AppendDraft(nil, &firn.Draft{ID: firn.NewID(), Type: []string{"T", "$T"}[j%2]}))
			}
			items = append(items, &command.Append{Writes: []command.Write{{}, w}}, &command.Version{})
		}
		p.Begin(items)
		for i, item := range items {
			for _, w := range command.WritesOf(item) {
				for range (i + 1) % 3 { // Apply skips the writes of a refused append, and may check one twice
					if !reflect.DeepEqual(p.Drafts(&w), new(Preparer).Drafts(&w)) {
						t.Fatalf("the drafts of item %d of %d differ", i, len(items))
					}
				}
			}
		}
		p.End()
	}
}
