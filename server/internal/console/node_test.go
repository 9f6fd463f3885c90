//go:build integration

package console_test

import (
	"html"
	"io"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/server/servertest"
)

// TestConsole asks one node for pages. What needs scripts is tested in ./browsertest.
func TestConsole(t *testing.T) {
	t.Parallel()
	cluster := servertest.Start(t, 1)
	admin := user{T: t, transport: http.DefaultTransport, db: cluster.Dial(), base: "http://" + cluster.HTTP(0) + "/console/"}
	admin.get("").has("No events yet", "firn up --example", "firn --addr "+cluster.Address(0)+" import")
	admin.get("live").has("Waiting for events")
	admin.get("streams").has("No streams to show")

	admin = admin.addUser("boss", firn.UserChange{Role: firn.RoleAdmin})
	admin.db = servertest.Dial(t, cluster.Addresses, client.Options{Token: admin.token})
	for name, test := range map[string]func(user){
		"state": testState, "timeline": testTimeline, "notes": testNotesAreShownOnce, "long stream": testLongStream, "large state": testLargeState, "lives": testLives, "folds": testFolds,
		"event": testEvent, "odd names": testOddNames, "search": testSearch, "streams": testStreams, "live": testLive,
		"search names": testSearchNames, "counts": testCounts, "live data": testLiveData, "live again": testLiveSearchesAgain, "retries": testRetries,
		"parked": testParked, "schedules": testSchedules, "definitions": testDefinitions, "bad addresses": testBadAddresses,
		"append": testAppend, "editor": testEditor, "trials": testTrials, "plan": testPlan, "fold offer": testFoldOffer,
		"sorting": testSorting, "download": testDownload, "chart": testChart, "functions": testFunctions,
		"query marks": testQueryMarks, "definition marks": testDefinitionMarks, "bundle": testBundle,
		"sql": testSQL, "slow blame": testSlowBlame, "sign in": testSignIn, "rights": testRights, "other origins": testOtherOrigins,
		"state diff": testStateDiff, "other actor": testFormOfOtherActor, "snapshots": testSnapshots, "event table": testEventTable, "initial value": testInitialValue,
		"outstanding": testOutstanding, "outstanding without events": testOutstandingWithoutEvents, "unchecked": testOutstandingUnchecked,
		"pause and rewind": testPauseAndRewind, "redeliver": testRedeliver, "correlation": testCorrelation, "same append": testSameAppend,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			u := admin
			u.T = t
			test(u)
		})
	}
}

// user asks for pages with its token, and prepares data as the admin.
type user struct {
	*testing.T
	db          *client.Client
	base, token string
	transport   http.RoundTripper
}

func (u user) must(_ any, err error) {
	u.Helper()
	if err != nil {
		u.Fatal(err)
	}
}

func (u user) addUser(name string, change firn.UserChange) user {
	u.token = firn.NewToken()
	change.Token = new(firn.TokenHash(u.token))
	u.must(u.db.DefineWithOptions(u.Context(), firn.NewID(), firn.UserDefinition, name, change.Source(), firn.Any, firn.DefineOptions{Force: true}))
	return u
}

func (u user) define(class firn.DefinitionClass, name, source string) {
	u.must(u.db.Define(u.Context(), class, name, []byte(source), firn.Any))
}

// write appends an event of the type Noted for each data, and returns the last position.
func (u user) write(stream string, data ...string) firn.Position {
	var drafts []firn.Draft
	for _, d := range data {
		drafts = append(drafts, firn.Draft{Type: "Noted", Data: []byte(d)})
	}
	return u.append(stream, drafts...)
}

func (u user) append(stream string, drafts ...firn.Draft) firn.Position {
	appended, err := u.db.Append(u.Context(), firn.To(stream, firn.Any, drafts...))
	u.must(nil, err)
	return appended.Position
}

func (u user) get(address string) reply { return u.send("GET", address, nil, nil) }

func (u user) post(address string, form url.Values) reply { return u.send("POST", address, form, nil) }

var tags = regexp.MustCompile(`<[^>]*>`)

func (u user) send(method, address string, form url.Values, header map[string]string) reply {
	r, err := http.NewRequestWithContext(u.Context(), method, u.base+address, strings.NewReader(form.Encode()))
	u.must(nil, err)
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	for name, value := range header {
		r.Header.Set(name, value)
	}
	if u.token != "" {
		r.AddCookie(&http.Cookie{Name: "firn_token", Value: u.token})
	}
	response, err := u.transport.RoundTrip(r)
	u.must(nil, err)
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	u.must(nil, err)
	text := html.UnescapeString(tags.ReplaceAllString(string(body), ""))
	return reply{u, response, string(body), strings.Join(strings.Fields(text), " ")}
}

type reply struct {
	user user
	*http.Response
	html, text string
}

func (r reply) check(ok bool, wanted any) reply {
	r.user.Helper()
	if !ok {
		r.user.Errorf("%s: want %v; got %s %s\n%.1500s", r.Request.URL.RequestURI(), wanted, r.Status, r.Header.Get("Location"), r.text)
	}
	return r
}

func (r reply) has(texts ...string) reply {
	r.user.Helper()
	for _, text := range texts {
		r.check(strings.Contains(r.text, text), text)
	}
	return r
}

func (r reply) lacks(text string) reply {
	r.user.Helper()
	return r.check(!strings.Contains(r.text, text), "no "+text)
}

func (r reply) is(status int) reply {
	r.user.Helper()
	return r.check(r.StatusCode == status, status)
}

func (r reply) leadsTo(address string) reply {
	r.user.Helper()
	return r.check(r.Header.Get("Location") == address, address)
}

// follow opens the first link with a text.
func (r reply) follow(text string) reply {
	r.user.Helper()
	for _, link := range regexp.MustCompile(`href="([^"]*)"[^>]*>([^<]*)</a>`).FindAllStringSubmatch(r.html, -1) {
		if html.UnescapeString(link[2]) == text {
			return r.user.get(html.UnescapeString(link[1]))
		}
	}
	return r.check(false, "a link "+text)
}
