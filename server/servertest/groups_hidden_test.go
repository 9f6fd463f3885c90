//go:build integration

package servertest_test

import (
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/servertest"
)

func TestGroupFromARevisionCountsHiddenEvents(t *testing.T) {
	t.Parallel()
	db, ctx := servertest.Start(t, 1).Dial(), t.Context()
	succeeds(db.Append(ctx, firn.To("order-1", firn.None, draft(), draft(), draft())))(t)
	deleted := succeeds(db.Change(ctx, "order-1", firn.Any, firn.Delete{}))(t)
	succeeds(db.CreateGroup(ctx, firn.Group{Name: "mail", Stream: "order-1", From: firn.RevisionPoint(1)}))(t)
	succeeds(db.WaitGroup(ctx, "mail", deleted))(t)
	if info := succeeds(db.GroupInfo(ctx, "mail"))(t); info.Hidden != 2 {
		t.Errorf("the group counts %d hidden events, want 2", info.Hidden)
	}
}
