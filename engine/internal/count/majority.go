package count

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/archive"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/layers"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// majority stands for the streams of a layer that a query need not tell apart: they are selected, were
// never changed, and have the same limits and upcasters. Often that is nearly all of them. A layer is
// sorted by stream, so the exceptions can be read alone, and every other position is the majority's.
type majority struct {
	prefix     string   // of its streams: a category with its hyphen, or ""
	except     []string // the prefixes of other streams that have it too
	upcast     []string // the types to which upcasters may apply in its streams
	retention  lookup.Retention
	exceptions []exception // by position
}

func (m *majority) lacks(stream string) bool {
	return !strings.HasPrefix(stream, m.prefix) || slices.ContainsFunc(m.except, func(prefix string) bool { return strings.HasPrefix(stream, prefix) })
}

// findMajority returns nil if it is cheaper to list the layer.
func (c *counter) findMajority(l *lookup.Reader, layer *layerReader) (*majority, error) {
	it, dropped, err := archive.NewLocalIter(l.DB)
	if err != nil {
		return nil, err
	}
	defer it.Close()
	if layer.Number < dropped {
		return nil, nil
	}
	db := pebbledb.Through(it)
	sample, err := layers.ReadChunk(db, &layer.Layer, (layer.First+layer.Last)/2)
	if err != nil {
		return nil, err
	}
	m, err := c.chooseMajority(l, layer.summary, mainCategory(sample))
	if m == nil || err != nil {
		return nil, err
	}
	search := exceptionSearch{layer: &layer.Layer, budget: budgetMin + layer.asked.Count()/positionsPerRead}
	if sample.Share(m.lacks)*float64(layer.Count()) > float64(search.budget) {
		return nil, nil
	}
	m.exceptions, err = search.find(db, m)
	if errors.Is(err, errTooMany) {
		return nil, nil
	}
	return m, err
}

func mainCategory(sample *keys.Chunk) (main string) {
	events := map[string]int{}
	for _, e := range sample.Events {
		category := firn.Category(sample.Names[e.Name])
		events[category]++
		if events[category] > events[main] {
			main = category
		}
	}
	return main
}

// chooseMajority takes all categories without limits or upcasters of their own if the query allows it,
// and else the main one.
func (c *counter) chooseMajority(l *lookup.Reader, sum *keys.Summary, main string) (*majority, error) {
	common := c.upcastTypes(sum, "")
	isOrdinary := func(category string, r lookup.Retention) bool {
		return r == lookup.Retention{} && slices.Equal(c.upcastTypes(sum, category), common)
	}
	retention, err := l.Retention(main, c.ranks.Bound)
	if err != nil || retention.ByCount {
		return nil, err
	}
	needsNames := c.Upcaster != nil || c.State.Progress.Totals.Shared > 0
	lacksNames := needsNames && sum.Categories.More
	takesAll := !c.ByCategory && c.WantsAll("") && isOrdinary(main, retention) && !lacksNames
	if !takesAll {
		if !c.WantsAll(main + "-") {
			return nil, nil
		}
		return &majority{prefix: main + "-", upcast: c.upcastTypes(sum, main), retention: retention}, nil
	}
	m := &majority{except: []string{"$"}, upcast: common}
	for _, category := range sum.Categories.List {
		if firn.IsSystem(category) {
			continue
		}
		if retention, err = l.Retention(category, c.ranks.Bound); err != nil {
			return nil, err
		}
		if !isOrdinary(category, retention) {
			m.except = append(m.except, category+"-")
		}
	}
	return m, nil
}

func (m *majority) exceptionsIn(part lookup.Positions) []exception {
	compare := func(e exception, p firn.Position) int { return cmp.Compare(e.position, p) }
	from, _ := slices.BinarySearchFunc(m.exceptions, part.From, compare)
	end, _ := slices.BinarySearchFunc(m.exceptions, part.To+1, compare)
	return m.exceptions[from:end]
}

// eachRange visits the ranges of a part that have only visible events of the majority.
func (m *majority) eachRange(part lookup.Positions, visit func(lookup.Positions)) {
	if part.From = max(part.From, m.retention.Expired+1); part.From > part.To {
		return
	}
	for _, e := range m.exceptionsIn(part) {
		if part.From < e.position {
			visit(lookup.Positions{From: part.From, To: e.position - 1})
		}
		part.From = e.position + 1
	}
	if part.From <= part.To {
		visit(part)
	}
}

// countMajority is countListed for the events of the layer's majority.
func (c *counter) countMajority(layer *layerReader, part lookup.Positions, t *tallier) (unread []firn.Position) {
	m := layer.majority
	category := c.categoryOf(m.prefix)
	if m.retention.MaxAge > 0 {
		t.ages.add(int64(m.retention.MaxAge), layer.FirstTime, layer.LastTime, c.Now)
	}
	if !c.ByType {
		m.eachRange(part, func(r lookup.Positions) { t.add(Group{Category: category, Events: int64(r.Count()), First: r.From}) })
		return nil
	}
	groups, needsRead := []Group{{}}, []bool{true} // by the numbers in types
	for _, typ := range layer.summary.Types.List {
		groups, needsRead = append(groups, Group{Category: category, Type: typ}), append(needsRead, slices.Contains(m.upcast, typ))
	}
	m.eachRange(part, func(r lookup.Positions) {
		for p := r.From; p <= r.To; p++ {
			if typ := c.types[p-part.From]; needsRead[typ] {
				unread = append(unread, p)
			} else {
				groups[typ].First = cmp.Or(groups[typ].First, p)
				groups[typ].Events++
			}
		}
	})
	for _, g := range groups {
		if g.Events > 0 && c.wantsType(g.Type) {
			t.add(g)
		}
	}
	return unread
}
