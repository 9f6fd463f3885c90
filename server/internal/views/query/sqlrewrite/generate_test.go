//go:build integration

package sqlrewrite

import (
	"math/rand/v2"
	"regexp"
	"strings"
)

// grammar makes statements without regard to precedence or types. {e} is an expression, {s} a SELECT
// of one column, {t} a whole statement, and {v} a value. The first choice of each ends soonest.
var grammar = map[string][]string{
	"{v}": strings.Split(`n;d;d;t;s;j;a.d;"n";[s];1;0;2026;.1;2.50;NULL;true;?;?1;'7';'1.50';'x';'true';'2026-03-01';x'31';now();j->>'a'`, ";"),
	"{o}": strings.Split("+;-;*;/;%; + ; - ;*;/;||;&;<<;<;<=;=;==;!=;>;->;->>; AND ; OR ; IS ; IS NOT ; IS DISTINCT FROM ; LIKE ; NOT GLOB ;/* + */+;+-- ,\n", ";"),
	"{e}": {
		"{v}", "{v}", "{e}{o}{e}", "{e}{o}{e}", "{e}{o}{e}", "{e}{o}{e}{o}{e}", "{v}{o}{v}", "({e})", " NOT {e}", " -{e}", "+{e}", "~{e}",
		"{e} NOT NULL", "{e} ISNULL", "{e} COLLATE nocase", "{e} BETWEEN {e} AND {e}", "{e} NOT BETWEEN {v} AND {e}", "{e} LIKE {e} ESCAPE {e}",
		"{e} IN({e},{e})", "{e} NOT IN({s})", "{v} IN one", "({s})", "EXISTS({s})", "({e},{v})<({v},{e})", "({v},{v})=(SELECT {e},u FROM b)",
		"CASE {e} WHEN({e})THEN {e} END", "CASE WHEN {e} THEN {v} ELSE {e} END", "CAST({e} AS {c})", "{f}({e},{e})", "datetime({e})", "printf('%f',{e})",
		"json_extract({e},'$.a')", "(SELECT sum(value)/2 FROM json_each({v},'$.a'))", "datetime({v}){o}datetime({v})",
	},
	"{c}": {"text", "integer", "real", "decimal", "numeric(9,2)", "date", "timestamp", "boolean", "json"},
	"{f}": {"coalesce", "max", "nullif", "iif", "round", "datetime", "json_array"},
	"{s}": {"SELECT u FROM b", "SELECT {e}", "SELECT {e} FROM b WHERE {e}", "VALUES({e}),({e})", "SELECT * FROM one UNION SELECT {e}"},
	"{t}": {
		"SELECT {e} FROM a", "SELECT DISTINCT({e}),{e} x FROM a WHERE {e} ORDER BY x,({e})+n", "SELECT * FROM(SELECT {e} FROM a)",
		"SELECT max({e}),count(DISTINCT {e})FROM a GROUP BY n{o}{e} HAVING {e}", "SELECT {e} FROM a LEFT JOIN b ON {e}",
		"SELECT sum({e})FILTER(WHERE {e})OVER(PARTITION BY {e} ORDER BY {e} ROWS 1+1 PRECEDING)FROM a",
		"SELECT d*2,{e} FROM a UNION SELECT {e},t FROM a ORDER BY d*2,2", "WITH c(u)AS(SELECT {e} FROM a)SELECT * FROM c NATURAL JOIN b",
		"WITH RECURSIVE c(x)AS(SELECT {e} FROM a UNION SELECT x{o}{e} FROM c,a)SELECT x{o}x FROM c",
	},
}

var symbol = regexp.MustCompile(`\{\w\}`)

func generate(random *rand.Rand, text string, depth int) string {
	return symbol.ReplaceAllStringFunc(text, func(name string) string {
		choices := grammar[name]
		if depth <= 0 && (name == "{e}" || name == "{s}") {
			choices = choices[:1]
		}
		return generate(random, choices[random.IntN(len(choices))], depth-1)
	})
}
