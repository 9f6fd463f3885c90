//go:build integration

package main

import (
	"bufio"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/server/wire"
)

func TestStatusRaisesNoAlarmBeforeTheBucketIsChecked(t *testing.T) {
	now := time.Unix(1790000000, 0)
	for checked, want := range map[time.Time]string{
		{}:                    "what can be restored is unknown, not checked yet",
		now.Add(-time.Second): "nothing can be restored, checked 1s ago",
	} {
		var out strings.Builder
		s := session{console: &console{now: func() time.Time { return now }}, print: &output.Printer{W: bufio.NewWriter(&out), Format: "table"}}
		err := s.clusterTable(&wire.ClusterStatus{Bucket: &wire.BucketStatus{Checked: checked}})
		if err := errors.Join(err, s.print.W.Flush()); err != nil || !strings.Contains(out.String(), want) {
			t.Errorf("got %v and %q, want %q", err, &out, want)
		}
	}
}
