//go:build integration

package console_test

import (
	"regexp"
	"strings"

	"github.com/firndb/firn"
)

func (r reply) lacksGreen() {
	r.user.Helper()
	r.check(!strings.Contains(r.html, "notice good"), "no green verdict")
}

func testPlan(u user) {
	u.write("plan-1", `{"amount":100}`, `{"amount":50}`)
	const view = "view: planned\ncategory: plan\ninitial: {sum: 0}\non: {Noted: .sum += $event.data.amount}\ncolumns: {sum: integer}\n"
	u.define(firn.ViewDefinition, "planned", view)
	const rename = `{upcaster: plan, category: plan, steps: [{type: Noted, from: 1, to: 2, rename: {/amount: /cents}}]}`
	u.get("editor?kind=upcasters").submit("source", rename, "do", "try").has("1 harmful effect", "Views to build: planned", "view planned", "1 fails").
		lacksGreen()

	form := u.get("editor?kind=views&name=planned")
	form.submit("do", "try").has("No changes").lacks("harmful")
	form.submit("source", view+"# <b>note</b>\n", "do", "try").has("+# <b>note</b>").lacks("harmful")

	const taken = "The name is taken: the plan would replace the view planned"
	u.get("editor?kind=views").submit("source", view, "do", "try").has(taken).lacksGreen()
	form.submit("do", "try").lacks("is taken").attribute(`(notice good)`)
	form.submit("source", strings.Replace(view, "planned", "unplanned", 1), "do", "try").lacks("is taken")

	u.define(firn.UpcasterDefinition, "undone", `{upcaster: undone, category: undone, steps: [{type: Jotted, from: 1, to: 1, renameType: Noted}]}`)
	u.write("undone-1", `{}`)
	u.get("editor?kind=upcasters&name=undone").submit("source", `{upcaster: undone, category: undone, steps: [{type: Other, from: 1, to: 2}]}`, "do", "try").
		has("1 stored event would keep the newer shape", "- {type: Noted, from: 1, to: 2, renameType: Jotted}")

	const closing = `{"type": "*", "version": 1, "category": "plan", "schema": false}`
	u.get("editor?kind=schemas").submit("source", closing, "do", "try").has("plan.undeclared", "it would refuse 2 of 2 stored events").
		save().has("plan.undeclared", "Version 1")
}

func testNotesAreShownOnce(u user) {
	u.write("once-1", `{"amount":1}`)
	for kind, source := range map[string]string{
		"folds":     `{fold: once, category: once, on: {Notd: .n += 1}}`,
		"views":     `{view: once, category: once, on: {Notd: .n += 1}, columns: {n: integer}}`,
		"upcasters": `{upcaster: once, category: once, steps: [{type: Notd, from: 1, to: 2}]}`,
	} {
		tried := u.get("editor?kind="+kind).submit("source", source, "do", "try")
		notes := regexp.MustCompile(`Note: ([^<]*)`).FindAllStringSubmatch(tried.html, -1)
		tried.check(len(notes) > 0, "a note about the type in the "+kind)
		for _, note := range notes {
			tried.check(strings.Count(tried.html, note[1]) == 1, "only once: "+note[1])
		}
	}
}
