package match

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/upcaster"
)

// Derivation is all rules for the tags with one key. Each key is indexed and comes into
// force by itself, so a new rule does not interrupt the decisions by other keys.
type Derivation struct {
	Key   string
	ID    uint64        // hash of the rules; never 0
	Since firn.Position // of the definition with its Body; 0: it is not in force

	byType map[string][]upcaster.TagRule
}

func newDerivation(key string, rules []upcaster.TagRule) *Derivation {
	d := &Derivation{Key: key, byType: map[string][]upcaster.TagRule{}}
	var texts []string
	for _, rule := range rules {
		d.byType[rule.Type] = append(d.byType[rule.Type], rule)
		texts = append(texts, rule.String())
	}
	slices.Sort(texts)
	sum := sha256.Sum256([]byte(strings.Join(slices.Compact(texts), "\n")))
	d.ID = binary.BigEndian.Uint64(sum[:])>>1 + 1
	return d
}

// Body returns the definition that puts these rules into force.
func (d *Derivation) Body() []byte { return fmt.Appendf(nil, `{"rules":"%016x"}`, d.ID) }

// Tags returns the tags that the rules give a stored event, sorted, each once.
func (d *Derivation) Tags(stream string, e *record.Draft) []string {
	if d.byType[string(e.Type)] == nil {
		return nil
	}
	return d.tags(stream, upcaster.Shape{Type: string(e.Type), Schema: e.Schema, ContentType: cmp.Or(string(e.ContentType), firn.JSON), Data: e.Data})
}

func (d *Derivation) tags(stream string, e upcaster.Shape) (tags []string) {
	for _, rule := range d.byType[e.Type] {
		tags = rule.AppendTags(tags, stream, e)
	}
	slices.Sort(tags)
	return slices.Compact(tags)
}
