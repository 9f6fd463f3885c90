//go:build integration

package console_test

import (
	"html"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server/servertest"
)

func sqlPage(query string, more ...string) string {
	return "sql?q=" + url.QueryEscape(query) + strings.Join(more, "")
}

var pollAddress = regexp.MustCompile(`data-poll="([^"]*)"`)

// poll asks for what the page's script would.
func (r reply) poll() reply {
	r.user.Helper()
	address := html.UnescapeString(pollAddress.FindStringSubmatch(r.html)[1])
	r.check(address != "", "an address to poll")
	return r.user.get(address)
}

func TestEventsPerDayOnTheFirstDay(t *testing.T) {
	t.Parallel()
	cluster := servertest.Start(t, 1)
	u := user{T: t, transport: http.DefaultTransport, db: cluster.Dial(), base: "http://" + cluster.HTTP(0) + "/console/"}
	u.write("first-1", "{}")
	u.get("sql").follow("Events per day").has("1 row")
}

func testSQL(u user) {
	noOperator := u.addUser("slow-reader", firn.UserChange{Role: firn.RoleRead})
	noOperator.get("sql").lacks("Slow queries")
	noOperator.get("slow").is(http.StatusForbidden)

	const odd = `loan-<b>&at=#`
	first := u.write("loan-1", `{"sum":100.10,"note":"<script>"}`)
	u.write(odd, `{"sum":5}`)
	u.write("loan-1", `{"sum":200.20}`)
	u.define(firn.ViewDefinition, "loans", `{view: loans, category: loan, on: {"*": merge}, columns: {sum: decimal, note: text}}`)
	list := u.get(sqlPage("SELECT 1 FROM loans"))
	for list.StatusCode == 200 && strings.Contains(list.html, `warn" role="alert"`) { // the first build
		list = list.poll()
	}
	list.has("up to date", "sum decimal", "loans_history", "_until integer").lacks("No views yet")
	all := list.follow("loans").has("2 rows", "loan-1 200.20 <script>", odd+" 5.00 NULL", ` sql 'SELECT * FROM "loans" LIMIT 100'`)
	all.check(!strings.Contains(all.html, "<script>") && strings.Contains(all.html, `<td class="number"><bdi>200.20`), "text as text, numbers at the right")
	all.follow(odd).has(odd, "1 event")

	// The list must name the columns that queries get.
	for _, name := range []string{"loans", "loans_history", "events", "schedules", "scheduled_events", "parked_events"} {
		shown := list.follow(name)
		if strings.Contains(shown.html, `id="rest"`) { // another test has an event whose upcast fails
			shown = shown.follow("Show the incomplete result")
		}
		page := shown.html
		_, listed, _ := strings.Cut(page, `id="table-`+name+`"`)
		listed, _, _ = strings.Cut(listed, "</details>")
		headers := regexp.MustCompile(`<th[ >].*?<bdi>([^<]*)</bdi>`).FindAllStringSubmatch(page, -1)
		list.check(len(headers) > 0 && len(headers) == strings.Count(listed, "<li>"), "as many columns listed as "+name+" has")
		for _, header := range headers {
			list.check(strings.Contains(listed, "<code>"+header[1]+"</code>"), name+" with the column "+header[1])
		}
	}

	renamed := u.get(sqlPage("SELECT 'loan-9' AS _key FROM loans")).has("loan-9")
	renamed.check(!strings.Contains(renamed.html, "stream?name=loan-9"), "no link")
	past := u.get(sqlPage("SELECT _key, sum FROM loans", "&at=", firn.PositionPoint(first).String())).has("1 row", "loan-1 100.10")
	past.follow("loan-1").has("As of revision 0")
	past.follow("Back to now").has("loan-1 200.20")
	u.get(sqlPage("SELECT 1", "&at=soon")).has("not a valid point in time")

	u.get(sqlPage("WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT 1200) SELECT 'row' || i FROM n")).
		has("1,200 rows", "The first 500", "row500").lacks("row501")

	live := u.get(sqlPage("SELECT count(*) || ' loans' FROM loans", "&live=1")).has("2 loans")
	u.write("loan-2", `{"sum":1}`)
	u.write("loan-3", `{"sum":"much"}`)
	live.poll().lacks("3 loans").follow("Show the incomplete result").has("3 loans", "lacks 1 failed row of loans", "loan-3 Noted")
	u.get("").has("View loans has 1 failed row").follow("Open view").follow("Show the incomplete result").has("lacks 1 failed row")
	u.get("definitions").follow("loans").has("sum: decimal").follow("Query it").follow("Show the incomplete result").has("200.20")

	u.define(firn.ViewDefinition, "lenders", "{view: lenders, category: loan, key: $event.data.lender, columns: {sum: text}}")
	testenv.Await(u.T, "the warning", func() bool {
		return strings.Contains(u.get(sqlPage("SELECT * FROM lenders", "&incomplete=1")).html, "loan-1/0")
	})
	u.get("sql").has("events without a key")
	u.get("").has("View lenders leaves out")

	other := u.addUser("no-loans", firn.UserChange{Role: firn.RoleRead, Streams: &[]string{"rent-"}})
	u.write("rent-1", "{}")
	other.get("sql").has("No views yet", " view suggest rent").lacks("loans_history")
	other.get(sqlPage("SELECT * FROM loans")).lacks("200.20")
	other.get(sqlPage("SELECT stream FROM events")).has("1 row", "rent-1")
}
