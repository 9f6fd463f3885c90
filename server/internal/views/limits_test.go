//go:build integration

package views_test

import (
	"fmt"
	"testing"

	"github.com/firndb/firn"
)

// There are so many streams that the writer needs several rounds to examine them.
func TestTheNextQuerySeesANewRetentionPolicy(t *testing.T) {
	t.Parallel()
	const batches, streams = 8, 2000
	n := start(t)
	for batch := range batches {
		writes := make([]firn.Write, streams)
		for i := range writes {
			writes[i] = firn.Write{Stream: fmt.Sprint("a-", batch*streams+i), Drafts: []firn.Draft{{Type: "Added"}, {Type: "Added"}}}
		}
		must(n.store.Append(t.Context(), writes...))
	}
	n.define("{view: counts, category: a, key: $event.type, columns: {n: integer}, on: {Added: .n += 1}}")
	n.change(firn.CategoriesStream, firn.Limits{Category: "a", MaxCount: 1})
	n.want("SELECT n FROM counts", fmt.Sprintf("[[%d]]", batches*streams))
}
