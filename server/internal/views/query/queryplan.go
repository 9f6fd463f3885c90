package query

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/views/definition"
	"github.com/firndb/firn/server/internal/views/schema"
)

// The steps of EXPLAIN QUERY PLAN that read events, and the names in those that read a view.
var (
	eventsStep = regexp.MustCompile(`^SCAN (.*) VIRTUAL TABLE INDEX (\w+):` + planPrefix + `((?:[a-f][=<>])*)(.*)$`)
	listStep   = regexp.MustCompile(`^SCAN (.*) VIRTUAL TABLE INDEX \w+:` + listPlanPrefix + `(\w+):((?:[a-z]=)*)(.*)$`)
	pastStep   = regexp.MustCompile(`^SCAN (.*) VIRTUAL TABLE INDEX \w+:` + pastPlanPrefix + `((?:[a-c][=<>+-])*)(.*)$`)
	partStep   = regexp.MustCompile(`^SCAN (.*) VIRTUAL TABLE INDEX \w+:` + permittedPlanPrefix + `\w+:([=<>+a-z-]*):(\d*):[^:]*:[^:]*:(.*)$`)
	searchStep = regexp.MustCompile(`^SCAN (\S*` + schema.TablePrefix + `\w+_search) VIRTUAL TABLE INDEX .*$`)
	storedWord = regexp.MustCompile(`(main\.)?\w+`)
)

// translatePlan puts users' names into the answer to EXPLAIN QUERY PLAN. It leaves other answers alone.
func (r *run) translatePlan(result *firn.SQLResult) {
	const detail = 3
	if c := result.Columns; len(c) != detail+1 || c[detail-1].Name != "notused" || c[detail].Name != "detail" {
		return
	}
	for _, row := range result.Rows {
		if step, ok := row[detail].(string); ok && len(step) < firn.SQLBytesMax {
			row[detail] = r.translateStep(step)
		}
	}
}

func (r *run) translateStep(step string) string {
	if m := eventsStep.FindStringSubmatch(step); m != nil {
		if flags, _ := strconv.ParseInt(m[2], 0, 0); flags&mayMerge != 0 {
			m[1] += " USING COUNTS"
		}
		return virtualStep(slices.Delete(m, 2, 3), func(column byte) string { return eventColumns[column].Name })
	}
	if m := listStep.FindStringSubmatch(step); m != nil {
		columns := listTables[m[2]].columns
		return virtualStep(slices.Delete(m, 2, 3), func(column byte) string { return columns[column].Name })
	}
	if m := pastStep.FindStringSubmatch(step); m != nil {
		step = virtualStep(m, func(column byte) string { return pastColumnNames[column] })
	}
	if m := partStep.FindStringSubmatch(step); m != nil {
		step = translatePartStep(m[1], m[2], m[3]) + m[4]
	}
	step = searchStep.ReplaceAllString(step, "SEARCH $1 USING WORDS")
	for _, t := range r.tables {
		if strings.Contains(step, t.TablesPrefix) {
			names := t.usersNames()
			return storedWord.ReplaceAllStringFunc(step, func(word string) string {
				if name, ok := names[strings.TrimPrefix(word, "main.")]; ok {
					return name
				}
				return word
			})
		}
	}
	return step
}

func translatePartStep(table, comparisons, index string) string {
	if index != "" {
		return "SEARCH " + table + " USING INDEX " + strings.TrimSuffix(table, "permitted") + "index" + index
	}
	conditions := ""
	for _, how := range comparisons {
		if !unicode.IsLetter(how) { // those narrow no scan
			conditions += "a" + string(how)
		}
	}
	return virtualStep([]string{"", table, conditions, ""}, func(byte) string { return "key" })
}

// virtualStep words a step of a virtual table as SQLite does for others. m has the table, the
// plan's conditions and the rest.
func virtualStep(m []string, name func(column byte) string) string {
	signs := strings.NewReplacer(string(above), string(atLeast), string(below), string(atMost))
	var conditions []string
	for plan := signs.Replace(m[2]); plan != ""; plan = plan[2:] {
		conditions = append(conditions, name(plan[0]-'a')+plan[1:2]+"?")
	}
	if len(conditions) == 0 {
		return "SCAN " + m[1] + m[3]
	}
	return "SEARCH " + m[1] + " (" + strings.Join(conditions, " AND ") + ")" + m[3]
}

// usersNames returns how users know a build's tables, columns and indexes, by their stored names.
func (t *table) usersNames() map[string]string {
	prefix := t.TablesPrefix
	names := map[string]string{prefix + "rows": t.Name, prefix + "permitted": t.Name, prefix + "search": t.Name, prefix + "past": t.Name + definition.HistorySuffix, "until": "_until"}
	for name, stored := range definition.BuiltInColumns {
		names[stored] = name
	}
	for i, c := range t.Columns {
		names[definition.StoredName(i)] = c.Name
	}
	for i, index := range t.Indexes {
		columns := storedWord.ReplaceAllStringFunc(strings.Join(index, ", "), func(stored string) string { return names[stored] })
		names[prefix+"index"+strconv.Itoa(i)] = "[" + columns + "]"
	}
	return names
}
