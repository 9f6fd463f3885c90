//go:build integration

package main

import (
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/server/servertest"
)

func TestAPlanNamesAStreamThatAKeyedViewHasLost(t *testing.T) {
	t.Parallel()
	o := startNodes(t, 1)
	db := servertest.Dial(t, o.addr, client.Options{})
	for _, stream := range []string{"loan-1", "loan-2", "loan-3"} {
		appendAll(t, db, 1, []firn.Write{firn.To(stream, firn.Any, firn.Draft{Type: "Lent", Data: []byte(`{"member":"ann"}`)})})
	}
	files := definitions(t, "{view: v, category: loan, key: $event.data.member, initial: {n: 0}, on: {Lent: .n += 1}, columns: {n: integer}}")
	o.want(exitDone, "loan-2", "delete", "loan-2", "--yes")
	if out := o.run("", "apply", "--dry-run", files); out.status != exitDone || strings.Contains(out.out, "truncated") {
		t.Errorf("after a delete: %s%s", out.out, out.err)
	}
	o.want(exitDone, "loan-3", "truncate", "loan-3", "--before", "1", "--yes")
	o.want(exitOther, "lacks the truncated or expired events of some streams, first loan-3", "apply", "--dry-run", "--examples", "1", files)
	if out := o.run("", "apply", "--dry-run", files); !strings.Contains(out.out, "first in the category loan") || strings.Contains(out.out+out.err, "loan-3") {
		t.Errorf("without examples: %s%s", out.out, out.err)
	}
}
