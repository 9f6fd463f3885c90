package query

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/sqlc-dev/meyer/lexer"
	"github.com/sqlc-dev/meyer/token"
)

// postgresSpellings says what to write instead of PostgreSQL's syntax and functions. A pattern matches
// a statement in lower case, without comments, and with nothing between its quotes.
var postgresSpellings = []struct{ pattern, instead string }{
	{`::`, `CAST(x AS type)`},
	{`\bilike\b`, `LIKE, which ignores case`},
	{`\binterval ?['?:$\d]|\bmake_interval ?\(`, `datetime(t, '-7 days'), with one modifier for each unit`},
	{`\bat time zone( '')?|\btimezone ?\(`, `local(t, 'Europe/Berlin') for the local time, or utc(text, 'Europe/Berlin') for the reverse`},
	{`\b(timestamp|timestamptz|date|time) ''`, `the text alone, as in '2026-03-01', or CAST('2026-03-01' AS timestamp)`},
	{`\bdate_trunc ?\(`, `datetime(t, 'start of month') (or day, year), date(t, 'weekday -1') for the week, or strftime('%Y-%m-%d %H:00', t) for the hour`},
	{`\b(extract|date_part) ?\(`, `CAST(strftime('%Y', t) AS integer) (or %m, %d, %H, %w), or unixepoch(t) for the epoch`},
	{`\bto_char ?\(`, `strftime('%Y-%m-%d', t) for a time, or printf('%.2f', x) for a number`},
	{`\b(to_timestamp|to_date|make_date) ?\(`, `CAST(text AS timestamp), or datetime(seconds, 'unixepoch')`},
	{`\bage ?\(`, `timediff(a, b), or unixepoch(a) - unixepoch(b) for seconds`},
	{`\b(greatest|least) ?\(`, `max(a, b) or min(a, b), with coalesce around what may be NULL`},
	{`\bdistinct on\b`, `row_number() OVER (PARTITION BY … ORDER BY …) in a subquery, and keep the rows where it is 1`},
	{`[=<>] ?(any|all|some) ?\(|^any\(|\barray ?[\[(]`, `x IN (1, 2), x IN (SELECT …), or x IN (?) with a list as the argument; for < and >, use min or max`},
	{`@>|<@`, `data->>'field' = value, or EXISTS (SELECT 1 FROM json_each(list) WHERE value = x)`},
	{`\? ?''|\?[|&] `, `data->'field' IS NOT NULL for a field, or EXISTS (SELECT 1 FROM json_each(list) WHERE value = x) for an item`},
	{`\^`, `pow(x, y)`},
	{`#>>?|\bjsonb?_extract_path(_text)? ?\(`, `data->>'$.a.b', or -> for JSON`},
	{`\bsimilar to\b|!?~\*? ?['?:$]|\bregexp\w*`, `LIKE, GLOB or matches(text, words); there are no regular expressions`},
	{`\b(array_agg|jsonb?_agg|jsonb?_object_agg) ?\(`, `json_group_array(x), json_group_object(key, x) or string_agg(x, ',')`},
	{`\b(unnest|jsonb?_(array_elements|each|object_keys)(_text)?) ?\(`, `json_each(x) in FROM, which has the columns key and value`},
	{`\b(jsonb?_\w+|to_jsonb?|row_to_json) ?\(`, `json_object, json_array, json_array_length, json_type, json_set or json_quote`},
	{`\b(bool_or|bool_and|every) ?\(`, `max(condition) for any row, or min(condition) for all`},
	{`\bstring_agg ?\( ?distinct\b`, `group_concat(DISTINCT x) for commas, or string_agg(x, '; ') over a subquery with SELECT DISTINCT`},
	{`\b(stddev(_pop|_samp)?|variance|var_pop|var_samp) ?\(`, `(sum(x * x) - sum(x) * avg(x)) / nullif(count(x) - 1, 0) for the variance of a sample (without - 1 for a population), and its sqrt for the deviation`},
	{`\bpercentile_(cont|disc) ?\(`, `SELECT avg(x) FROM (SELECT x, row_number() OVER (ORDER BY x) AS i, count(*) OVER () AS n FROM t WHERE x IS NOT NULL) WHERE 2 * i BETWEEN n AND n + 2 for the median, or the least x whose cume_dist() OVER (ORDER BY x) is at least 0.9 for a discrete percentile`},
	{`\b[lr]pad ?\(`, `printf('%05d', n) for zeros, or printf('%!10s', text) and printf('%!-10s', text) for spaces`},
	{`\bchar(acter)?_length ?\(`, `length(text)`},
	{`\bstarts_with ?\(`, `instr(text, prefix) = 1`},
	{`\b(left|right) ?\(`, `substr(text, 1, n) for the start, or substr(text, -n) for the end`},
	{`\b(position|strpos) ?\(`, `instr(text, part)`},
	{`\bsplit_part ?\(`, `substr with instr, as in substr(text, instr(text, '-') + 1)`},
	{`\bsubstring ?\([^(),]* (from|for)\b`, `substr(text, start, length)`},
	{`\btrim ?\( ?(both|leading|trailing)\b`, `trim, ltrim or rtrim(text, characters), with a comma`},
	{`\bfetch (first|next)\b|\blimit all\b`, `LIMIT 10 OFFSET 20, or LIMIT -1 for all rows`},
	{`\blateral\b`, `a subquery in the column list, or a window function; json_each needs no LATERAL`},
	{`\b(rollup|cube|grouping sets) ?\(`, `one SELECT for each grouping, joined by UNION ALL`},
}

// spellingAdvice returns the end of a message for a statement that has failed, or "" if it has none of
// postgresSpellings.
func spellingAdvice(sql string) (advice string) {
	var words strings.Builder
	end := 0
	for _, t := range lexer.Lex(sql) {
		if t.Pos > end {
			words.WriteByte(' ')
		}
		if end = t.End; t.Kind == token.STRING {
			words.WriteString("''")
		} else {
			words.WriteString(strings.ToLower(t.Text(sql)))
		}
	}
	text := words.String()
	for _, s := range postgresSpellings {
		pattern := regexp.MustCompile(s.pattern)
		if found := pattern.FindString(text); found != "" {
			found, _, _ = strings.Cut(found, "(")
			advice += fmt.Sprintf("; instead of PostgreSQL's %.40s, write %s", found[:1]+strings.TrimRight(found[1:], " ([?'$"), s.instead)
			text = pattern.ReplaceAllString(text, " ") // so that a more general pattern does not match it too
		}
	}
	return advice
}
