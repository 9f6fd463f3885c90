package jq

import (
	"maps"
	"slices"
	"strings"

	"github.com/itchyny/gojq"
)

// Two timestamps compare as instants, but a timestamp and another string as text, and that is no
// total order. So an exact program sorts by keys in which each timestamp is written in UTC, and then
// checks the result with the order of <. What it returns or fails for does not depend on the algorithm.

// sortItem is a value with what it is sorted by, as given and as sortKey returns it.
type sortItem struct{ value, by, key any }

func sortItems(values, by []any) (items []sortItem, hasTimes bool) {
	items = make([]sortItem, len(values))
	needsKeys := !arePlainTimes(by)
	for i := range items {
		key, changed := by[i], false
		if needsKeys {
			key, changed = sortKey(key)
		}
		items[i], hasTimes = sortItem{values[i], by[i], key}, hasTimes || changed
	}
	if hasTimes && timesSortAsText(items) { // the keys would only move them among the other strings
		for i := range items {
			items[i].key = by[i]
		}
	}
	return items, hasTimes
}

// timesSortAsText reports whether the items have timestamps and other strings, and the text of the
// timestamps is in the order of their instants.
func timesSortAsText(items []sortItem) bool {
	type keyed struct{ text, key string }
	var all []keyed
	hasOthers := false
	var collect func(v any)
	collect = func(v any) {
		if text, ok := v.(string); ok {
			if key, isTime := timeKey(text); isTime {
				all = append(all, keyed{text, key})
			} else {
				hasOthers = true
			}
		}
		for child := range children(v) {
			collect(child)
		}
	}
	for _, item := range items {
		collect(item.by)
	}
	if !hasOthers {
		return false
	}
	slices.SortFunc(all, func(a, b keyed) int { return strings.Compare(a.text, b.text) })
	for i := 1; i < len(all); i++ {
		if all[i-1].text != all[i].text && all[i-1].key >= all[i].key {
			return false
		}
	}
	return true
}

// arePlainTimes reports whether all values are timestamps that sort as text, as those of events do.
func arePlainTimes(values []any) bool {
	for _, v := range values {
		first, _ := onlyItem(values[0]).(string)
		if text, _ := onlyItem(v).(string); !haveOneForm(first, text) {
			return false
		}
	}
	return true
}

// sortKey returns a value with its timestamps replaced by timeKey, and whether it has any.
func sortKey(v any) (_ any, hasTimes bool) {
	switch v := v.(type) {
	case string:
		if key, ok := timeKey(v); ok {
			return key, true
		}
	case []any:
		for i, child := range v {
			if key, ok := sortKey(child); ok {
				if !hasTimes {
					v, hasTimes = slices.Clone(v), true
				}
				v[i] = key
			}
		}
		return v, hasTimes
	case map[string]any:
		for name, child := range v {
			if key, ok := sortKey(child); ok {
				if !hasTimes {
					v, hasTimes = maps.Clone(v), true
				}
				v[name] = key
			}
		}
		return v, hasTimes
	}
	return v, false
}

func (m *machine) compareItems(a, b sortItem) int { return m.compare(a.key, b.key, forKeys) }

// checkItems looks at two items of which the first was not sorted after the second.
func (m *machine) checkItems(first, second sortItem, hasTimes bool) {
	if (hasTimes || m.comparisonReporter() != nil) && m.compare(first.by, second.by, forOrder) > 0 {
		_ = m.budget.stop("%s and %s have no order among timestamps, because only one of them is a timestamp; leave out the other, or %s",
			gojq.Preview(first.by), gojq.Preview(second.by), timeAdvice)
	}
	if l, r := onlyItem(first.by), onlyItem(second.by); m.misordered(l, r, func(c int) bool { return c <= 0 }) {
		_ = m.doubt(!m.inherited && hasCents(l) && hasCents(r), misorder{l, r}) // others may be versions
	}
}

// hasCents reports whether an amount is a string with two or more places.
func hasCents(amount any) bool {
	text, _ := amount.(string)
	_, places, _ := strings.Cut(text, ".")
	return len(places) >= len("00")
}

// onlyItem returns x for the [x] that sort_by(f) makes of a single key.
func onlyItem(v any) any {
	if list, ok := v.([]any); ok && len(list) == 1 {
		return list[0]
	}
	return v
}

// sorted is sort, unique, min and max, also with _by, and group_by.
func (m *machine) sorted(function string, values, by []any) any {
	if ordersOnly := function != "group_by" && !strings.HasPrefix(function, "unique"); ordersOnly {
		if i := slices.IndexFunc(by, func(v any) bool { return m.mixesTypes(by[0], v) }); i >= 0 {
			return m.budget.stop("%s", mixedTypes(onlyItem(by[0]), onlyItem(by[i])))
		}
	}
	items, hasTimes := sortItems(values, by)
	switch function {
	case "min", "min_by":
		return m.extreme(items, hasTimes, -1, function == "min")
	case "max", "max_by":
		return m.extreme(items, hasTimes, 1, function == "max")
	}
	slices.SortStableFunc(items, m.compareItems)
	onlySorts, result := function == "sort" || function == "sort_by", []any{}
	for i, item := range items {
		isNew := onlySorts || i == 0 || m.compareItems(items[i-1], item) != 0
		if i > 0 && (onlySorts || hasTimes) {
			m.checkItems(items[i-1], item, hasTimes)
		}
		switch last := len(result) - 1; {
		case function == "group_by" && isNew:
			result = append(result, []any{item.value})
		case function == "group_by":
			result[last] = append(result[last].([]any), item.value)
		case isNew:
			result = append(result, item.value)
		}
	}
	return m.budget.unlessStopped(result)
}

// extreme returns the last of the greatest items, or the first of the least if sign is -1.
func (m *machine) extreme(items []sortItem, hasTimes bool, sign int, checksAmounts bool) any {
	if len(items) == 0 {
		return nil
	}
	chosen := items[0]
	for _, item := range items[1:] {
		if isLess := m.compareItems(chosen, item) > 0; isLess == (sign < 0) {
			chosen = item
		}
	}
	for _, item := range items {
		if checksAmounts && m.checkOrder(chosen.by, item.by, func(c int) bool { return sign*c >= 0 }) != nil {
			break
		}
		if sign < 0 {
			m.checkItems(chosen, item, hasTimes)
		} else {
			m.checkItems(item, chosen, hasTimes)
		}
	}
	return m.budget.unlessStopped(chosen.value)
}
