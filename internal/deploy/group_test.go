package deploy_test

import (
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/deploy"
)

func TestWiderFilterOfAGroupThatStillReads(t *testing.T) {
	info := firn.GroupInfo{Group: firn.Group{Category: "rare"}, Passed: 10, Head: 50_000, LagExact: true}
	if text := deploy.FilterStart(&info, &firn.Group{All: true}); !strings.Contains(text, "stored events up to position 50000") {
		t.Error(text)
	}
}
