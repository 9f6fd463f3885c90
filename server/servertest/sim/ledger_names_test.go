//go:build integration

package sim

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
)

// Members and shops have unique names. They are two folds, so that one index can lag while the
// other is current.
const (
	memberCategory = "member" // has an upcaster, and its streams are deleted
	shopCategory   = "shop"   // is also written by schedules, which a delete would skip
	namedStreams   = 5        // in each category
)

var (
	namedCategories = []string{memberCategory, shopCategory}
	namePool        = []string{"a", "A", "b", "B", "c", "d"} // so small that many claims are refused
)

// nameTerms are what the folds of members and shops, and the upcaster of members, say.
type nameTerms struct {
	unique      bool // the folds have the constraint
	ignoresCase bool
	merges      bool // the upcaster reads d as a
}

const (
	namedFold = `# change %d of names
fold: %[2]s
category: %[2]s
on:
  Named: .name = ($event.data.name // null)
`
	namedUpcaster = `# change %d of aliases
upcaster: aliases
category: member
steps:
  - {type: Named, from: 1, to: 2, jq: 'if .name == "d" then .name = %q end'}
`
)

func (n nameTerms) fold(change int, category string) firn.Definition {
	source := fmt.Sprintf(namedFold, change, category)
	if n.unique && n.ignoresCase {
		source += "unique: {name: 'if .name == null then null else .name | ascii_downcase end'}\n"
	} else if n.unique {
		source += "unique: {name: .name}\n"
	}
	return firn.Definition{Class: firn.FoldDefinition, Name: category, Source: []byte(source)}
}

func (n nameTerms) upcaster(change int) firn.Definition {
	alias := "d"
	if n.merges {
		alias = "a"
	}
	return firn.Definition{Class: firn.UpcasterDefinition, Name: "aliases", Source: fmt.Appendf(nil, namedUpcaster, change, alias)}
}

// names are those of members and shops, as they were appended. "" is none.
type names [2][namedStreams]string

// of returns the place of a stream's name, or nil if its category has no names.
func (n *names) of(stream string) *string {
	category := slices.Index(namedCategories, firn.Category(stream))
	if category < 0 {
		return nil
	}
	return &n[category][streamNumber(stream)]
}

// value returns what a stream holds under the unique constraint, or "".
func (b *books) value(stream string) string {
	name := b.names.of(stream)
	if name == nil || !b.terms.unique {
		return ""
	}
	if b.terms.merges && *name == "d" && firn.Category(stream) == memberCategory {
		return "a"
	}
	if b.terms.ignoresCase {
		return strings.ToLower(*name)
	}
	return *name
}

// rivals returns the other streams that hold the value of a stream.
func (b *books) rivals(stream string) (all []string) {
	value := b.value(stream)
	if value == "" {
		return nil
	}
	for n := range namedStreams {
		if other := streamName(firn.Category(stream), n); other != stream && b.value(other) == value {
			all = append(all, other)
		}
	}
	return all
}

// gains reports whether a stream holds a value that it did not hold before.
func (b *books) gains(before *books, stream string) bool {
	return b.value(stream) != "" && b.value(stream) != before.value(stream)
}

// naming gives a stream a name; "" releases the one that it has.
func naming(stream, name string) firn.Write {
	data := []byte(`{"name":null}`)
	if name != "" {
		data = fmt.Appendf(nil, `{"name":%q}`, name)
	}
	return firn.To(stream, firn.Any, firn.Draft{ID: firn.NewID(), Type: "Named", Data: data})
}

// nextNaming makes a random booking with names, or deletes a member.
func (t *teller) nextNaming() {
	category := pick(t.random, namedCategories)
	writes := t.rename(category)
	switch n := t.random.IntN(100); {
	case n < 60:
	case n < 68: // the claims are reserved, and then mostly not stored
		writes = append(writes, t.condition())
	case n < 76:
		writes = slices.Concat(writes, t.transfer(), t.rename(pick(t.random, namedCategories)))
	case n < 88:
		writes = []firn.Write{posting("Noted", journalStream, 0), scheduled(t.soon(), t.rename(shopCategory)...)}
	case t.client != nil: // only a client can choose the id by which the audit finds a delete
		t.delete(streamName(memberCategory, t.random.IntN(namedStreams)))
		return
	}
	_ = t.book(writes...)
}

// rename returns a claim, a release, the name that a stream has, a swap, or two claims.
func (t *teller) rename(category string) []firn.Write {
	numbers := t.random.Perm(namedStreams)
	first, second := streamName(category, numbers[0]), streamName(category, numbers[1])
	believed := t.believed()
	if len(believed.rivals(first)) > 0 && t.random.IntN(2) == 0 { // a stored duplicate, which may stay
		return []firn.Write{naming(first, *believed.names.of(first))}
	}
	switch n := t.random.IntN(100); {
	case n < 50:
		return []firn.Write{naming(first, pick(t.random, namePool))}
	case n < 72:
		return []firn.Write{naming(first, "")}
	case n < 90:
		return []firn.Write{naming(first, *believed.names.of(second)), naming(second, *believed.names.of(first))}
	}
	return []firn.Write{naming(first, pick(t.random, namePool)), naming(pick(t.random, []string{first, second}), pick(t.random, namePool))}
}

func (b *bank) believed() books {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.acknowledged
}

// handOver claims a shop's name just before leadership is transferred, and for another shop just
// after. The claim of a member in between is the first of the term, and waits only for the index of
// members. So the new leader's index of shops may still lack the first claim.
func (t *teller) handOver() {
	const name = "e" // not in the pool, so that it is mostly free
	numbers := t.random.Perm(namedStreams)
	first, second := streamName(shopCategory, numbers[0]), streamName(shopCategory, numbers[1])
	ctx, cancel := context.WithTimeout(t.over, time.Second)
	defer cancel()
	if t.book(naming(first, name)) != nil || t.operate((*client.Client).Transfer, "") != nil {
		return
	}
	t.at = max(0, slices.Index(t.nodes(), t.leader(ctx)))
	_ = t.book(naming(streamName(memberCategory, numbers[0]), name))
	if isRefusal(t.book(naming(second, name))) {
		t.occurred("value taken before a new leader")
	}
	_ = t.book(naming(first, ""), naming(streamName(memberCategory, numbers[0]), ""))
}

// deletion is a call that deletes a member. The client retries it by itself.
type deletion struct {
	called, answered int64 // by bank.clock; answered is never unless it was acknowledged
}

func (t *teller) delete(stream string) {
	ctx, cancel := context.WithTimeout(context.Background(), 3*time.Second)
	defer cancel()
	id, d := firn.NewID(), deletion{called: t.clock.Add(1), answered: never}
	position, err := t.client.ChangeWithID(ctx, id, stream, firn.Any, firn.Delete{})
	if err == nil {
		d.answered = t.clock.Add(1)
	}
	t.trace.add("call %d: delete %s: position %d, %v", d.called, stream, position, err)
	t.mu.Lock()
	defer t.mu.Unlock()
	t.deletions[id] = d
}
