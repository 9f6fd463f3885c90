//go:build integration

package console_test

import (
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/console"
	"github.com/firndb/firn/server/servertest"
)

const stalePlan = "a definition has changed since the preview"

var checkbox = regexp.MustCompile(`name="accept" value="([^"]*)"`)

var replaceButton = regexp.MustCompile(`<button[^>]* name="replace" value="([^"]*)"`)

// confirm ticks every checkbox of a review, and saves.
func (r reply) confirm(changes ...string) reply {
	r.user.Helper()
	for _, box := range checkbox.FindAllStringSubmatch(r.html, -1) {
		changes = append(changes, "accept", box[1])
	}
	return r.submit(append(changes, "do", "confirm")...)
}

// save goes through the review of a definition, and again if a parallel test has changed another one.
func (r reply) save(changes ...string) reply {
	r.user.Helper()
	if button := replaceButton.FindStringSubmatch(r.html); button != nil {
		changes = append(changes, "replace", button[1])
	}
	r = r.submit(append(changes, "do", "save")...).has("until you confirm").confirm()
	for tries := 0; tries < 30 && strings.Contains(r.text, stalePlan); tries++ {
		r = r.confirm()
	}
	return r
}

func TestReview(t *testing.T) {
	t.Parallel()
	cluster := servertest.Start(t, 1)
	u := user{T: t, transport: http.DefaultTransport, db: cluster.Dial(), base: "http://" + cluster.HTTP(0) + "/console/"}
	const (
		right      = "fold: wallet\ncategory: wallet\ninitial: {balance: 100027}\non: {Noted: .balance -= $event.data.n}\n"
		definition = "definition?kind=folds&name=wallet"
		managed    = "Managed by firn apply, which made version 1"
	)
	wrong := strings.Replace(right, "-=", "+=", 1)
	u.must(u.db.Deploy(u.Context(), firn.Deployment{
		Planned:     u.write("wallet-1", `{"n":13687}`),
		Definitions: []firn.Definition{{Class: firn.FoldDefinition, Name: "wallet", Source: []byte(right)}},
	}))

	form := u.get(definition).has(managed).lacks("changed since").follow("Edit").has(managed)
	asked := form.submit("source", wrong, "do", "save").has(managed, "1 harmful effect", "86340", "113714", " fold rollback wallet 1")
	asked.submit("do", "edit").has(managed, "+=", "Try it")
	asked.submit("do", "confirm").is(http.StatusConflict).has("you have not accepted", "Accept states:fold/wallet", "Save anyway")
	asked.confirm("source", wrong+"# unseen").is(http.StatusConflict).has(stalePlan)
	form.submit("source", "{fold: wallet, absent: true}", "do", "save").is(http.StatusBadRequest)
	u.define(firn.ViewDefinition, "balances", "{view: balances, category: wallet, fold: wallet, columns: {balance: integer}}")
	asked = asked.confirm().is(http.StatusConflict).has(stalePlan, "view balances")
	u.get(definition).lacks("Version 2")
	for range 2 {
		asked.confirm().has("Version 2", managed, "changed since").lacks("Version 3")
	}

	rollback := u.get(definition+"&version=1").follow("Edit from this version").submit("do", "save").has("86340", "rollback wallet 2")
	u.define(firn.FoldDefinition, "wallet", wrong+"# theirs")
	rollback.confirm().is(http.StatusConflict).has("# theirs", "Replace version 3")
	u.get(definition).lacks("Version 4")

	api := http.NewServeMux()
	api.Handle("/", httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: cluster.HTTP(0)}))
	api.HandleFunc("/v1/checks/plan", func(w http.ResponseWriter, _ *http.Request) {
		for _, progress := range []string{"fold product: 10%", "fold product: 60%"} {
			w.Header().Set("Firn-Progress", progress)
			w.WriteHeader(http.StatusProcessing)
		}
		http.Error(w, `{"kind":"timeout","detail":"time ran out"}`, http.StatusGatewayTimeout)
	})
	slow := httptest.NewServer(console.New(api, nil, nil))
	defer slow.Close()
	u.base = slow.URL + "/console/"
	asked = u.get("editor?kind=folds").submit("do", "save").has("could not be computed", "time ran out", " fold delete product", "product: 60%")
	asked.check(strings.Count(asked.html, "<main") == 1 && !strings.Contains(asked.html, `value="confirm"`), "one page, which cannot be confirmed")
}

func TestWeakeningNeedsItsPlan(t *testing.T) {
	t.Parallel()
	cluster := servertest.Start(t, 1)
	u := user{T: t, transport: http.DefaultTransport, db: cluster.Dial(), base: "http://" + cluster.HTTP(0) + "/console/"}
	const (
		plain      = "fold: wallet\ncategory: wallet\non: {Noted: .n += 1}\n"
		definition = "definition?kind=folds&name=wallet"
	)
	u.define(firn.FoldDefinition, "wallet", plain+"permanent: true\n")

	asked := u.get(definition).follow("Edit").submit("source", plain, "do", "save").has("no longer makes the category wallet permanent", "Save anyway")
	asked.submit("do", "confirm").is(http.StatusConflict).has("you have not accepted")
	asked.confirm().has("Version 2")
}

func TestEachLikelyMistakeHasItsCheckbox(t *testing.T) {
	t.Parallel()
	cluster := servertest.Start(t, 1)
	u := user{T: t, transport: http.DefaultTransport, db: cluster.Dial(), base: "http://" + cluster.HTTP(0) + "/console/"}
	u.write("wallet-1", `{"cents":1}`)
	const view = "{view: wallet, category: wallet, on: {Noted: .n = $event.data.cent | .m = $event.data.centz}, columns: {n: integer, m: integer}}"
	asked := u.get("editor?kind=views").submit("source", view, "do", "save").has("likely mistake", "did you mean", "Save anyway")
	boxes := checkbox.FindAllStringSubmatch(asked.html, -1)
	asked.check(len(boxes) > 1, "several checkboxes")
	asked.submit("accept", boxes[0][1], "do", "confirm").is(http.StatusConflict)
	asked.confirm().has("Version 1")
}

func TestATrialForgetsNoUpcaster(t *testing.T) {
	t.Parallel()
	cluster := servertest.Start(t, 1)
	u := user{T: t, transport: http.DefaultTransport, db: cluster.Dial(), base: "http://" + cluster.HTTP(0) + "/console/"}
	const fold = "{fold: wallet, category: wallet, on: {Noted: .n += 1, Closed: .n = 0}}"
	u.write("wallet-1", `{"n":1}`)
	u.must(u.db.Deploy(u.Context(), firn.Deployment{Planned: u.write("wallet-1", `{"n":2}`), Definitions: []firn.Definition{
		{Class: firn.FoldDefinition, Name: "wallet", Source: []byte(fold)},
		{Class: firn.UpcasterDefinition, Name: "shape", Source: []byte("{upcaster: shape, category: wallet, steps: [{type: Noted, from: 1, to: 2, rename: {/n: /m}}]}")},
	}}))
	edited := strings.Replace(fold, ".n += 1", ".n = $event.data.m * 2 - 2", 1)
	u.get("definition?kind=folds&name=wallet").follow("Edit").submit("source", edited, "do", "save").has("the past of 1 state changes").lacks("no file defines")
}
