//go:build integration

package console_test

import (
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
	u.get("editor?kind=upcasters").submit("source", rename, "do", "try").has("1 harmful effect", "Views to build: planned", "view planned", "150").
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
