package continuous

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup"
)

// AddErasures also reads those that the history has, and replaces the corrupt ones. Their objects have
// no checksum, so it compares them with the cluster's records.
func (t *baseTarget) AddErasures(ctx context.Context, _ *backup.Manifest, erasures []firn.Erasure) error {
	if err := t.Store.AddErasures(ctx, erasures); err != nil {
		return err
	}
	stored, err := t.getErasures(ctx, t.ID)
	if err != nil {
		return err
	}
	unproved, err := t.taking.Unproved()
	if err != nil {
		return err
	}
	own := make(map[firn.ID]*firn.Erasure, len(erasures))
	for i := range erasures {
		own[erasures[i].ID] = &erasures[i]
	}
	var replacements []firn.Erasure
	var fault error
	for _, k := range stored {
		switch e := own[k.Erasure.ID]; {
		case k.Lost:
		case e == nil:
			fault = cmp.Or(fault, k.Err)
		case k.Err != nil:
			replacements = append(replacements, *e)
		case k.Origin != t.ID, erasesSame(e, &k.Erasure):
		case len(unproved) > 0:
			fault = t.errDamaged(erasureName(t.ID, e.ID), "it differs from this cluster's erasure with that id; unless it is another cluster's, delete it and take the backup again")
		default:
			replacements = append(replacements, *e)
		}
	}
	if err := t.putErasures(ctx, t.ID, replacements); err != nil {
		return err
	}
	return fault
}

func erasesSame(a, b *firn.Erasure) bool {
	rules := func(e *firn.Erasure) []byte {
		text, _ := json.Marshal(firn.Erasure{Rules: e.Rules}) // as putKept writes them; nil if they are not JSON
		return text
	}
	return backup.KeyOf(a) == backup.KeyOf(b) && bytes.Equal(rules(a), rules(b))
}
