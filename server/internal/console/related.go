package console

import (
	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
)

// relatedView lists the events that share an id or a tag, the oldest first.
type relatedView struct {
	Title, ID, Next string
	Events          []jsonapi.Event
}

func showRelated(v *visit) (answer, error) {
	if id := v.param("correlation"); id != "" && v.param("view") != "table" {
		return showCorrelation(v, id)
	}
	for _, by := range []struct{ param, title string }{
		{"correlation", "Events with this correlation id"},
		{"causation", "Events with this cause"},
		{"tag", "Events with this tag"},
		{"id", "Events with this id"},
	} {
		id := v.param(by.param)
		if id == "" {
			continue
		}
		found, err := v.events(params{by.param: id, "from": v.param("from"), "limit": eventsPerPage})
		r := relatedView{Title: by.title, ID: id, Events: found.Events}
		if found.More {
			r.Next = link("related", params{by.param: id, "view": v.param("view"), "from": found.Next})
		}
		return page{template: "related", data: r, Title: by.title}, err
	}
	return nil, firn.Errorf(firn.ErrInvalid, "the URL requires a correlation, causation, tag or id; use the search box")
}
