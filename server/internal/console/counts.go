package console

import (
	"cmp"
	"slices"

	"github.com/firndb/firn/internal/encoding/jsonapi"
)

// counts are the streams of each category and the events of each type, largest first.
type counts struct {
	Categories, Types jsonapi.CountPage
	Longer            string // counts again with more time; "": that would not help
}

// longestBudget is the most that the API allows.
const longestBudget = "5s"

func (l *streamList) readCounts(v *visit) (err error) {
	c, filter := &counts{}, params{"category": l.Category, "limit": namesPerCount}
	for route, page := range map[string]*jsonapi.CountPage{"/v1/categories": &c.Categories, "/v1/types": &c.Types} {
		if *page, err = get[jsonapi.CountPage](v, route, local, filter, v.budget("200ms")); err != nil {
			return err
		}
		slices.SortStableFunc(page.Counts, func(a, b jsonapi.NameCount) int { return cmp.Compare(b.Count, a.Count) })
		if page.More && len(page.Counts) < namesPerCount && v.param("budget") != longestBudget {
			c.Longer = l.link(params{"budget": longestBudget})
		}
	}
	if c.Categories.Total > 0 {
		l.Counts = c
	}
	return nil
}
