//go:build integration && postgres

package views_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"time"
)

// grammar makes the queries of TestAgreesWithPostgres. <name> is one of that name's forms, and the same
// one wherever it stands in a form; <name2> is another. «a¦b» is a in Firn and b in PostgreSQL.
// At the greatest depth the first form is taken. Numbers stay within 15 digits, and rows have one order.
var grammar = map[string][]string{
	"query": {
		"SELECT id FROM invoices WHERE <condition> ORDER BY id",
		"SELECT id, <condition>, <condition2> FROM invoices ORDER BY id",
		"SELECT id, <numberCondition>, <timeCondition>, <textCondition> FROM invoices ORDER BY id",
		"SELECT id, <number>, <time>, <text> FROM invoices ORDER BY id",
		"SELECT id FROM invoices ORDER BY <key> <direction>, id LIMIT 40",
		"SELECT <key> AS k, id FROM invoices ORDER BY k <direction>, id",
		"SELECT DISTINCT <key> FROM invoices ORDER BY 1 <direction>",
		"SELECT <aggregate>, <aggregate2> FROM invoices WHERE <condition>",
		"SELECT <key>, <aggregate> FROM invoices GROUP BY 1 ORDER BY 1 <direction>",
		"SELECT items FROM invoices GROUP BY items HAVING <groupCondition> ORDER BY 1 <direction>",
		"SELECT sum(<number>) OVER (ORDER BY <key> <direction>, id <frame>) FROM invoices ORDER BY id",
		"SELECT rank() OVER (PARTITION BY sent ORDER BY <key> <direction>), count(*) OVER (PARTITION BY <key2>) FROM invoices ORDER BY id",
		"SELECT lag(<time>) OVER w <compare> <time2>, <number> - lead(net) OVER w FROM invoices WINDOW w AS (ORDER BY id) ORDER BY id",
		"WITH w(id, a, b) AS (SELECT id, <time>, <time2> FROM invoices) SELECT id, a <compare> b FROM w ORDER BY id",
		"SELECT id, s.n <compare> <numberValue> FROM (SELECT *, <number> AS n FROM invoices) s ORDER BY id",
		"SELECT count(*) FROM (SELECT <time> AS t FROM invoices) a JOIN (SELECT <time2> AS t FROM invoices) b <joinOnT>",
		"SELECT count(*) FROM (SELECT <deadline> AS t FROM invoices) a JOIN (SELECT <timeColumn> AS t FROM invoices) b <joinOnT>",
		"SELECT count(*) FROM (SELECT <time> FROM invoices <setOperator> SELECT <time2> FROM invoices) s",
		"SELECT <number> FROM invoices <setOperator> SELECT <number2> FROM invoices ORDER BY 1 <direction>",
		"WITH days(d) AS (VALUES (<day>), (<day2>)) SELECT count(*) FROM days JOIN invoices ON d«¦::timestamptz» <compare> <time>",
		"SELECT id FROM invoices WHERE (<time>, id) > (<timeValue>, 60) ORDER BY id",
		"SELECT name FROM invoices ORDER BY name COLLATE «unicode¦\"und-x-icu\"» <direction>",
		"SELECT i.id, sum(l.value«¦::numeric» * rate) FROM invoices i, «json_each¦jsonb_array_elements»(extra->'lines') l GROUP BY 1 ORDER BY 1",
		"SELECT stream, sum(<payment>), sum(<payment>) <compare> <numberValue> FROM events WHERE type = 'Paid' GROUP BY 1 ORDER BY 1",
	},
	"key":         {"<time>", "<number> + net", "<text>", "<period>"},
	"direction":   {"NULLS FIRST", "«¦NULLS FIRST»", "DESC« ¦ NULLS LAST»", "NULLS LAST"},
	"frame":       {"", "ROWS 2 PRECEDING", "ROWS BETWEEN 1 + 1 PRECEDING AND 1 FOLLOWING"},
	"joinOnT":     {"ON a.t <compare> b.t", "USING (t)"},
	"setOperator": {"UNION", "INTERSECT", "EXCEPT"},
	"compare":     {"=", "<>", "<", "<=", ">", ">=", "IS NOT DISTINCT FROM"},
	"order":       {"<", "<=", ">", ">="},
	"not":         {"", "NOT"},
	"extreme":     {"min", "max"},

	"aggregate": {
		"sum(<number>)", "sum(DISTINCT <number>)", "sum(<number>) FILTER (WHERE <condition>)", "round(avg(<number>), <places>)",
		"«total(<number>)¦coalesce(sum(<number>), 0)»", "sum(net) + sum(tax) - sum(paid)", "<extreme>(<number>)", "<extreme>(<time>)",
		"count(DISTINCT <key>)", "round(sum(<number>) / nullif(count(*), 0), 2)",
		"round(sum(items) / <wholeDecimal>, 2)", "round(CAST(sum(items) AS decimal) / nullif(count(*), 0), 2)",
	},
	"groupCondition": {
		"sum(<number>) / 10 <compare> <numberValue>", "<extreme>(<time>) <compare> <timeValue>", "<extreme>(<time>) <compare> <extreme2>(<time2>)",
		"sum(net + tax) <compare> sum(net) + sum(tax)", "avg(<number>) <compare> <numberValue>",
	},
	"condition": {
		"net + tax <compare> paid", "<numberCondition>", "<timeCondition>", "<textCondition>", "sent = <truth>",
		"(<condition> AND <condition2>)", "(<condition> OR <condition2>)", "NOT (<condition>)",
	},
	"truth": {"true", "false", "'true'", "'false'"},

	"numberCondition": {
		"paid - net <compare> tax", "<number> <compare> <number2>", "<number> <compare> <numberValue>", "<numberValue> <compare> <number>",
		"<number> + <number2> - (<number>) = <number2>", "<number> <not> BETWEEN <numberValue> AND <number2>",
		"<number> <not> IN (<numberValue>, <numberValue2>, <number2>)", "<number> IN (SELECT <number2> FROM invoices)",
		"«CAST(paid * 100 AS integer)¦trunc(paid * 100)» = round(paid * 100)", "<tip> <compare> <amount>",
	},
	"number": {
		"<money>", "<number> + <number2>", "<number> - <number2>", "(<number> - <amount>)", "-(<number>)", "<money> * rate", "<money> * items",
		"<money> * 1.19", "<money> / 8", "<money> % 0.25", "mod(<money>, 3)", "(<money> + items / 2)", "(<tip> + <money>)",
		"(<money> + round(items * <wholeDecimal> / 8, 2))",
		"round(<number>, <places>)", "round(<number>)", "round((<number>) / items, 2)",
		"round(<money> «/ 12 * 3¦* 3 / 12», 2)", // PostgreSQL would cut the quotient, and miss exact halves
		"abs(<number>)", "floor(<money> * 100) / 100", "ceil(<number>)", "trunc(<number>)", "coalesce(fee, 1) / 2",
		"coalesce(<number>, 0)", "nullif(<number>, <number2>)", "CASE WHEN <condition> THEN <number> ELSE 0 END",
		"CAST(<number> AS numeric(12, 2))", "(SELECT <extreme>(<number>) FROM invoices)",
	},
	"money":   {"net", "tax", "paid", "fee"},
	"tip":     {"(extra->>'tip')«¦::numeric»"},
	"payment": {"(data->>'amount')«¦::numeric»"},
	"places":  {"2", "1", "0", "3", "-1"},

	"timeCondition": {
		"due <compare> moved", "<time> <compare> <time2>", "<time> <compare> <timeValue>", "<timeValue> <compare> <time>",
		"<time> <compare> <timeInText>", "<timeInText> <compare> <time>", "<time> <not> BETWEEN <timeValue> AND <time2>",
		"<time> <not> IN (<timeValue>, <time2>)", "<time> IN (SELECT <time2> FROM invoices)",
		"CASE <time> WHEN <time2> THEN 1 ELSE 0 END = 1", "<localDay> <compare> <day>",
		"<deadline> <compare> <timeColumn>", "<timeInText> <compare> <deadline>", "<timeColumn> <not> BETWEEN <deadline> AND <deadline2>",
		"coalesce(moved, due) IN (SELECT <deadline> FROM invoices)", "nullif(<timeColumn>, <deadline>) IS NULL",
		"«datetime(<timeColumn>)¦<timeColumn>» <order> «datetime(<timeColumn2>)¦<timeColumn2>»", "<deadline> <order> <deadline2>",
		"«datetime(<timeColumn>)¦date_trunc('second', <timeColumn>)» <compare> <timeValue>",
	},
	"time": {
		"<timeColumn>", "coalesce(<time>, <time2>)", "coalesce(<time>, <now>)", "nullif(<time>, <time2>)",
		"«strftime('%F %T', <time>)¦date_trunc('second', <time>)»", "«datetime(datetime(<time>), <shift>)¦(date_trunc('second', <time>) + interval <shift>)»",
		"«datetime(<time>, 'start of day')¦date_trunc('day', <time>)»", "CASE WHEN <condition> THEN <time> ELSE <time2> END",
		"«max¦greatest»(coalesce(<time>, <now>), coalesce(<time2>, <now2>))", "coalesce(due, (SELECT <extreme>(<time>) FROM invoices))",
		"«utc(day || <clock>, <zone>)¦((day || <clock>)::timestamp AT TIME ZONE <zone>)»",
	},
	// A deadline is shown in seconds, and keeps its microseconds beside a time that has them.
	"deadline": {
		"«datetime(<timeColumn>, <shift>)¦(<timeColumn> + interval <shift>)»", "«datetime(<deadline>, <shift>)¦(<deadline> + interval <shift>)»",
		"coalesce(<deadline>, <timeColumn>)", "CASE WHEN <condition> THEN <deadline> ELSE <deadline2> END",
	},
	"now":        {"«now()¦timestamptz '2026-03-01 12:00Z'»", "«datetime(now(), <shift>)¦(timestamptz '2026-03-01 12:00Z' + interval <shift>)»"},
	"timeColumn": {"due", "moved"},
	"timeInText": {"day«¦::timestamptz»", "(extra->>'at')«¦::timestamptz»"},
	"shift":      {"'+1 hour'", "'-30 minutes'", "'+1 day'", "'-7 days'", "'-12 hours'", "'+1 year'"},
	"clock":      {"' 00:00'", "' 01:30'", "' 02:30:00'", "'T23:59:59'"},
	"zone":       {"zone", "<zoneName>"},
	"localDay":   {"«date(local(<time>, <zone>))¦to_char(<time> AT TIME ZONE <zone>, 'YYYY-MM-DD')»"},
	"period": {
		"<localDay>", "«date(<time>)¦to_char(<time>, 'YYYY-MM-DD')»",
		"«strftime('%Y-%m', <time>, <zone>)¦to_char(<time> AT TIME ZONE <zone>, 'YYYY-MM')»",
		"«strftime('%G %V %u %H:%M', local(<time>, <zone>))¦to_char(<time> AT TIME ZONE <zone>, 'IYYY IW ID HH24:MI')»",
	},

	"textCondition": {"name <not> «¦I»LIKE <pattern>", "<text> «¦I»LIKE <pattern>", "<text> <compare> <text2>", "lower(name) = lower(<word>)"},
	"text":          {"name", "lower(<text>)", "upper(<text>)", "substr(<text>, 2, 3)", "coalesce(<text>, <word>)", "(<text> || <word>)"},
}

var (
	zones = []string{"Europe/Berlin", "America/New_York", "Asia/Kathmandu", "Australia/Lord_Howe", "Pacific/Auckland", "UTC"}
	words = strings.Fields("Ölmühle ölmühle ÖL Ofen Zebra apple Äpfel École ecole Łódź Ångström Çay ñandú Москва москва Αθήνα 東京 Straße")

	placeholder = regexp.MustCompile(`<[a-zA-Z]+2?>`)
	byDialect   = regexp.MustCompile(`«(.*?)¦(.*?)»`)
)

// dialects is the same part of a query for both systems.
type dialects struct{ firn, postgres string }

type queryMaker struct {
	*rand.Rand
	grammar map[string][]string
	args    map[string]any // of the query that is being made
}

func oneOf[T any](g *queryMaker, choices ...T) T { return choices[g.IntN(len(choices))] }

func (g *queryMaker) query() (dialects, map[string]any) {
	g.args = map[string]any{}
	return g.expand("query", 2+g.IntN(4)), g.args
}

func (g *queryMaker) expand(name string, depth int) dialects {
	forms, found := g.grammar[name]
	if !found {
		return g.value(name)
	}
	form := oneOf(g, forms...)
	if depth <= 0 && placeholder.MatchString(form) {
		form = forms[0]
	}
	parts := map[string]dialects{}
	for _, p := range placeholder.FindAllString(form, -1) {
		if _, made := parts[p]; !made {
			parts[p] = g.expand(strings.Trim(p, "<2>"), depth-1)
		}
	}
	return dialects{
		firn:     placeholder.ReplaceAllStringFunc(byDialect.ReplaceAllString(form, "$1"), func(p string) string { return parts[p].firn }),
		postgres: placeholder.ReplaceAllStringFunc(byDialect.ReplaceAllString(form, "$2"), func(p string) string { return parts[p].postgres }),
	}
}

// value makes a literal, or an argument in one of the types that programs pass.
func (g *queryMaker) value(name string) dialects {
	switch name {
	case "id":
		id := fmt.Sprint(g.IntN(messyRows))
		return dialects{id, id}
	case "amount":
		number := amount(g.cents())
		return g.literalOrArgument(string(number), number)
	case "wholeDecimal":
		number := json.Number(fmt.Sprint(1 + g.IntN(20)))
		return dialects{g.argument(number), string(number) + "::numeric"}
	case "numberValue":
		number := amount(g.cents())
		return g.literalOrArgument(string(number), oneOf[any](g, number, string(number), must(number.Float64())))
	case "timeValue":
		if instant := g.instant(); g.IntN(3) == 0 {
			return g.literalOrArgument(instant.Format("'"+time.RFC3339Nano+"'"), instant)
		}
		return g.text(g.instantText())
	case "day":
		return g.text(g.instant().Format(time.DateOnly))
	case "zoneName":
		return g.text(oneOf(g, zones...))
	case "word":
		return g.text(oneOf(g, words...))
	case "pattern":
		letters := []rune(oneOf(g, strings.ToLower, strings.ToUpper)(oneOf(g, words...)))
		letters[g.IntN(len(letters))] = oneOf(g, '_', '%')
		return g.text(oneOf(g, "", "%") + string(letters[:1+g.IntN(len(letters))]) + oneOf(g, "", "%", "%"))
	}
	panic("the grammar has no " + name)
}

func (g *queryMaker) text(text string) dialects { return g.literalOrArgument("'"+text+"'", text) }

func (g *queryMaker) literalOrArgument(literal string, arg any) dialects {
	if g.IntN(2) == 0 {
		return dialects{literal, literal}
	}
	return dialects{g.argument(arg), literal}
}

func (g *queryMaker) argument(arg any) (parameter string) {
	name := fmt.Sprint("a", len(g.args))
	g.args[name] = arg
	return ":" + name
}

// cents are often small and round, so that sums meet.
func (g *queryMaker) cents() int { return oneOf(g, 10*g.IntN(10), 50*g.IntN(40), g.IntN(100_000)) }

// instant is near the start of a month or a year, or a change of the clocks.
func (g *queryMaker) instant() time.Time {
	day := must(time.Parse(time.DateOnly, oneOf(g, "2026-01-01", "2026-03-01", "2026-03-01", "2026-03-08", "2026-03-29", "2026-10-25", "2026-11-01")))
	halfHours := oneOf(g, 0, g.IntN(8)-4, g.IntN(60)-30)
	return day.Add(time.Duration(halfHours)*30*time.Minute + oneOf(g, 0, 0, 0, 0, 250*time.Millisecond, -time.Microsecond))
}

func (g *queryMaker) instantText() string {
	if g.IntN(2) == 0 {
		return g.instant().In(time.FixedZone("", oneOf(g, 0, 3600, -18000, 19800))).Format(time.RFC3339Nano)
	}
	return g.instant().Format(oneOf(g, time.DateTime, time.DateOnly, "2006-01-02T15:04:05.000Z"))
}
