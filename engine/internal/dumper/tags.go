package dumper

import (
	"encoding/json"
	"fmt"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/internal/dump"
)

func (d *printer) postings(l *dump.Line, key, value []byte) error {
	term, last, _ := keys.ParseTermKey(key)
	kind := "type_hash"
	if term.IsTag() {
		kind = "tag_hash"
	}
	l.Text("set", fmt.Sprintf("%x", term.Set))
	l.Text(kind, fmt.Sprintf("%016x", term.Hash))
	l.Uint("last_position", uint64(last))
	if keys.IsLongBlock(term, value) {
		l.Flag("long", true)
		return nil
	}
	postings, err := keys.ParsePostings(nil, key, value)
	l.Uint("events", uint64(len(postings)))
	return err
}

func (d *printer) indexed(l *dump.Line, key, value []byte) error {
	set, indexed, err := keys.ParseIndexed(key, value)
	l.Text("set", fmt.Sprintf("%x", set))
	l.Uint("through", uint64(indexed.Through))
	l.Uint("newest_id_us", uint64(indexed.NewestID))
	l.Flag("short", indexed.Short)
	return err
}

// tags and conditions are content, like data.
func (d *printer) tags(l *dump.Line, tags []string) {
	if len(tags) > 0 {
		text, _ := json.Marshal(tags)
		l.Payload("tags", text, d.max)
	}
}

func (d *printer) condition(l *dump.Line, c *firn.Condition) *dump.Line {
	items, _ := json.Marshal(c.FailIfEventsMatch)
	l.Payload("items", items, d.max)
	for _, streams := range [][2]string{{"in_stream", c.Stream}, {"in_category", c.Category}, {"in_prefix", c.Prefix}} {
		if streams[1] != "" {
			l.Text(streams[0], streams[1])
		}
	}
	l.Uint("after", uint64(c.After))
	if !c.History.IsZero() {
		l.Text("history", c.History.String())
	}
	return l
}
