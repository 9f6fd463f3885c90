package console

import (
	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
)

// tombstoneView is all that is left of a tombstoned stream.
type tombstoneView struct {
	Name, Category string
	Record         *jsonapi.Event // of the tombstoning; nil: the viewer may not read it
	MayErase       bool
	Outstanding    *outstanding
	Done           string // what the viewer has just done
}

func showTombstone(v *visit, s jsonapi.Stream, o *outstanding) (answer, error) {
	t := tombstoneView{Name: s.Stream, Category: s.Category, MayErase: v.viewer.may(firn.RightErase, s.Stream), Outstanding: o, Done: v.outcome()}
	life, err := v.events(params{"stream": firn.LifeStream(s.Stream), "backwards": true, "limit": 1})
	if len(life.Events) > 0 && life.Events[0].Type == firn.TypeTombstoned {
		t.Record = &life.Events[0]
	}
	return page{template: "tombstone", data: t, Title: t.Name, Section: "streams"}, ignore(err, firn.ErrForbidden, firn.ErrNotFound)
}
