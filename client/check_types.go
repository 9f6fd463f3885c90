package client

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/wire"
)

// A condition on a misspelt type matches nothing, and so always holds.
// docs/internals/decisions/clients.md says when the client asks about that.

const (
	typeChecksMax = 1000

	// typeCheckWait is how long an append waits for the answer, so that a short program shows it too.
	typeCheckWait = 200 * time.Millisecond
)

// typeChecks has the questions that were asked, and the warnings that were given.
type typeChecks struct {
	mu   sync.Mutex
	seen map[string]bool
}

// isNew reports whether a text comes for the first time. Once most are known, none is new.
func (t *typeChecks) isNew(text string, most int) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.seen[text] || len(t.seen) >= most {
		return false
	}
	if t.seen == nil {
		t.seen = map[string]bool{}
	}
	t.seen[text] = true
	return true
}

// CheckTypes returns a note for each type that looks misspelt. Append asks by itself for the types in its
// conditions.
func (c *Client) CheckTypes(ctx context.Context, q wire.CheckTypes) (notes []string, _ error) {
	answer, err := ask[wire.TypesChecked](ctx, c, &request{}, &q)
	return answer.Notes, err
}

// warnOfTypes warns of misspelt types in the conditions of an append.
func (c *Client) warnOfTypes(ctx context.Context, writes []firn.Write) {
	if c.o.SkipTypeCheck {
		return
	}
	var answered []chan struct{}
	eachWrite(writes, func(w *firn.Write) {
		if w.Condition == nil {
			return
		}
		q := questionOn(w.Condition)
		if len(q.Types) == 0 || !c.typeChecks.isNew(q.Category+"\x00"+strings.Join(q.Types, "\x00"), typeChecksMax) {
			return
		}
		q.Written = writtenTypes(writes)
		done := make(chan struct{})
		answered = append(answered, done)
		go func() {
			defer close(done)
			c.askAboutTypes(&q)
		}()
	})
	if len(answered) == 0 {
		return
	}
	wait := typeCheckWait
	if deadline, ok := ctx.Deadline(); ok {
		wait = min(wait, time.Until(deadline)/10)
	}
	ctx, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	for _, done := range answered {
		select {
		case <-done:
		case <-ctx.Done():
		}
	}
}

// askAboutTypes ignores errors: the user may be unable to read the category.
func (c *Client) askAboutTypes(q *wire.CheckTypes) {
	notes, _ := c.CheckTypes(c.ctx, *q)
	for _, note := range notes {
		where := "a condition"
		if q.Category != "" {
			where += " on the category " + q.Category
		}
		if message := where + " names a type that matches nothing: " + note; c.typeChecks.isNew(message, 2*typeChecksMax) {
			c.o.Warn(message)
		}
	}
}

func questionOn(c *firn.Condition) wire.CheckTypes {
	q := wire.CheckTypes{Category: cmp.Or(c.Category, firn.LastCategory(cmp.Or(c.Stream, c.Prefix)))}
	for _, item := range c.FailIfEventsMatch {
		q.Types = append(q.Types, item.Types...)
	}
	q.Types = typeSet(q.Types)
	return q
}

func writtenTypes(writes []firn.Write) (types []string) {
	eachWrite(writes, func(w *firn.Write) {
		for i := range w.Drafts {
			types = append(types, w.Drafts[i].Type)
		}
	})
	return typeSet(types)
}

func typeSet(types []string) []string {
	slices.Sort(types)
	types = slices.Compact(types)
	return types[:min(len(types), wire.CheckTypesMax)]
}

// eachWrite also visits the writes of schedules.
func eachWrite(writes []firn.Write, visit func(*firn.Write)) {
	for i := range writes {
		visit(&writes[i])
		if op := writes[i].Schedule; op != nil {
			for j := range op.Writes {
				visit(&op.Writes[j])
			}
		}
	}
}
