//go:build integration

package console_test

import (
	"net/http"
	"strings"

	"github.com/firndb/firn"
)

func testEditor(u user) {
	u.write("tally-1", `{"n":2}`, `{"n":3}`)
	const sum = "fold: tally\r\ncategory: tally\r\non: {Noted: .sum += $event.data.n}\r\n"
	form := u.get("definitions").follow("New fold")
	tried := form.submit("source", sum, "do", "try").has("Folded 2 events of 1 stream: 0 failed")
	u.get("definition?kind=folds&name=tally").is(http.StatusNotFound)
	tried.save()
	tried.save().has("Version 1", "in force").lacks("Version 2")
	u.get("stream?name=tally-1").has("2 → 5")

	mine := u.get("definition?kind=folds&name=tally").follow("Edit")
	mine.save("source", sum+"# theirs").has("Version 2")
	form.submit("source", sum+"# new", "do", "save").is(http.StatusConflict).has("there is a fold named tally already", "# theirs")
	refused := mine.submit("source", sum+"# mine", "do", "save").is(http.StatusConflict).has("# theirs", "# mine", "by boss", "Replace version 2")
	refused.submit("do", "try").has("# theirs").submit("do", "save").is(http.StatusConflict)
	refused.save().has("Version 3", "# mine")

	mine = u.get("editor?kind=folds&name=tally")
	mine.save("source", strings.Replace(sum, "tally", "tally2", 1)).has("tally2", "Version 1")
	u.define(firn.FoldDefinition, "tally", "")
	mine.submit("do", "save").is(http.StatusConflict).has("deleted the definition").save().has("Version 5")

	for source, want := range map[string]string{"a: [": "is not YAML", "category: x": "has no name", "fold: x\ntypo: 1": "typo"} {
		form.submit("source", source, "do", "save").is(http.StatusBadRequest).has(want)
	}
	u.get("editor?kind=users").is(http.StatusBadRequest)

	writer := u.addUser("no-definer", firn.UserChange{Role: firn.RoleWrite})
	writer.get("definitions").lacks("New fold").follow("tally").lacks("Edit")
	form.user = writer
	form.submit("shown-to", "no-definer", "do", "save").is(http.StatusForbidden)
}

func testTrials(u user) {
	u.write("trial-1", `{"n":"7"}`, `{"n":"x"}`)
	for kind, c := range map[string]struct{ source, verdict, name string }{
		"folds":     {`{fold: trial, category: trial, on: {Noted: ".n = ($event.data.n | tonumber)"}}`, "1 failed", "trial"},
		"views":     {`{view: trials, category: trial, on: {Noted: ".n = ($event.data.n | tonumber)"}, columns: {n: integer}}`, "1 failed", "trials"},
		"upcasters": {`{upcaster: trial, category: trial, steps: [{type: Noted, from: 1, to: 2, jq: ".m = (.n | tonumber)"}]}`, "1 changed, 1 failed", "trial"},
		"schemas":   {`{"type":"Noted","version":1,"category":"trial","schema":{"properties":{"n":{"const":"7"}}}}`, "2 stored events of this type and version: 1 failed", "trial.Noted.1"},
	} {
		example := u.get("editor?kind="+kind).submit("do", "try").is(http.StatusOK)
		example.submit("source", "{", "do", "try").is(http.StatusBadRequest)
		tried := example.submit("source", c.source, "do", "try").has(c.verdict, "Failures", "trial-1")
		defer func() { // after all trials, which a saved upcaster would change
			tried.save().is(http.StatusOK)
			u.get("definition?kind=" + kind + "&name=" + c.name).has("Version 1")
		}()
	}
}

func testFoldOffer(u user) {
	u.append("case-1", firn.Draft{Type: "Opened", Data: []byte(`{"a":1}`)}, firn.Draft{Type: "Closed"})
	u.get("stream?name=case-1&at=0").lacks("A fold can")
	u.addUser("case-reader", firn.UserChange{Role: firn.RoleRead}).get("stream?name=case-1").has("A fold can").lacks("Write a fold")
	u.get("stream?name=case-1").has("Last eventClosed").follow("Write a fold").save().has("in force")
	u.get("stream?name=case-1").has(`"Opened" → "Closed"`).lacks("A fold can")
}
