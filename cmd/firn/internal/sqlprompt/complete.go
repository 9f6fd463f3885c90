package sqlprompt

import (
	"context"
	"slices"
	"strings"
	"unicode"
)

// Schema has the names to complete. Without a connection it has none.
type Schema interface {
	Tables(ctx context.Context) []string
	Columns(ctx context.Context, table string) []string
}

var keywords = strings.Fields(`AND AS ASC AVG BETWEEN BY CASE CAST COALESCE COUNT DESC DISTINCT ELSE END EXCEPT EXISTS
	EXPLAIN FILTER FROM GROUP HAVING IN INTERSECT IS JOIN LEFT LIKE LIMIT MAX MIN NOT NULL OFFSET ON OR ORDER OVER
	PARTITION ROUND SELECT SUM THEN UNION USING WHEN WHERE WITH`)

func isInWord(r rune) bool {
	return r == '_' || unicode.In(r, unicode.Letter, unicode.Mark, unicode.Digit)
}

// complete returns the unfinished word before the cursor, and the words that could replace it.
func complete(ctx context.Context, schema Schema, before, after string) (typed string, offers []string) {
	earlier := strings.TrimRightFunc(before, isInWord)
	typed = before[len(earlier):]
	names := schema.Tables(ctx)
	if !expectsTable(earlier) {
		names = columnsFor(ctx, schema, names, before+after)
		if typed != "" && !strings.HasSuffix(earlier, ".") {
			offers = keywordsFor(typed)
		}
	}
	for _, name := range names {
		if strings.HasPrefix(strings.ToLower(name), strings.ToLower(typed)) {
			offers = append(offers, name)
		}
	}
	slices.Sort(offers)
	return typed, slices.Compact(offers)
}

// sharedPrefix returns the start that all words have in common, whatever their case.
func sharedPrefix(words []string) string {
	if len(words) == 0 {
		return ""
	}
	shared := []rune(words[0])
	for _, word := range words[1:] {
		n := 0
		for _, r := range word {
			if n == len(shared) || unicode.ToLower(r) != unicode.ToLower(shared[n]) {
				break
			}
			n++
		}
		shared = shared[:n]
	}
	return string(shared)
}

func expectsTable(earlier string) bool {
	words := strings.Fields(strings.ToLower(earlier))
	return len(words) > 0 && slices.Contains([]string{"from", "join", `\d`, ".schema"}, words[len(words)-1])
}

// columnsFor returns the columns of the tables in a statement, or of all tables if it has none yet.
func columnsFor(ctx context.Context, schema Schema, tables []string, statement string) (columns []string) {
	words := strings.FieldsFunc(strings.ToLower(statement), func(r rune) bool { return !isInWord(r) })
	isMentioned := func(table string) bool { return slices.Contains(words, table) }
	hasTable := slices.ContainsFunc(tables, isMentioned)
	for _, table := range tables {
		if !hasTable || isMentioned(table) {
			columns = append(columns, schema.Columns(ctx, table)...)
		}
	}
	return columns
}

// keywordsFor keeps the case in which the user types.
func keywordsFor(typed string) (offers []string) {
	for _, keyword := range keywords {
		if !strings.HasPrefix(keyword, strings.ToUpper(typed)) {
			continue
		}
		if typed == strings.ToLower(typed) {
			keyword = strings.ToLower(keyword)
		}
		offers = append(offers, keyword)
	}
	return offers
}
