package sim

import (
	"fmt"
	"regexp"
	"runtime"
	"strings"
	"testing"
	"testing/synctest"
)

// InBubble runs f in virtual time. Like [synctest.Test], it panics if f leaves goroutines
// behind, except those of a transfer of leadership: hashicorp/raft can block them for good
// on the channel of a replication that has ended.
func InBubble(t *testing.T, f func(*testing.T)) {
	var bubble string // as the header of a goroutine's stack names it
	defer func() {
		p := recover()
		if p != nil && !(strings.Contains(fmt.Sprint(p), "blocked goroutines remain") && onlyTransfersIn(bubble)) {
			panic(p)
		}
	}()
	synctest.Test(t, func(t *testing.T) {
		bubble = bubbleName.FindString(stacks(256, false))
		f(t)
	})
}

var bubbleName = regexp.MustCompile(`synctest bubble \d+\]`)

func onlyTransfersIn(bubble string) bool {
	for stack := range strings.SplitSeq(stacks(16<<20, true), "\n\n") {
		if strings.Contains(stack, bubble) && !strings.Contains(stack, "created by github.com/hashicorp/raft.(*Raft).leaderLoop ") {
			return false
		}
	}
	return true
}

func stacks(bytesMax int, all bool) string {
	buf := make([]byte, bytesMax)
	return string(buf[:runtime.Stack(buf, all)])
}
