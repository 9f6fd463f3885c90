package console_test

import "github.com/firndb/firn"

func testPlan(u user) {
	u.write("plan-1", `{"amount":100}`, `{"amount":50}`)
	const view = "view: planned\ncategory: plan\ninitial: {sum: 0}\non: {Noted: .sum += $event.data.amount}\ncolumns: {sum: integer}\n"
	u.define(firn.ViewDefinition, "planned", view)
	const rename = `{upcaster: plan, category: plan, steps: [{type: Noted, from: 1, to: 2, rename: {/amount: /cents}}]}`
	u.get("editor?kind=upcasters").submit("source", rename, "do", "try").has("1 harmful effect", "Views to build: planned", "view planned", "150")

	form := u.get("editor?kind=views&name=planned")
	form.submit("do", "try").has("No changes").lacks("harmful")
	form.submit("source", view+"# <b>note</b>\n", "do", "try").has("+# <b>note</b>").lacks("harmful")

	const closing = `{"type": "*", "version": 1, "category": "plan", "schema": false}`
	u.get("editor?kind=schemas").submit("source", closing, "do", "try").has("plan.undeclared", "it would refuse 2 of 2 stored events").
		submit("do", "save").has("plan.undeclared", "Version 1")
}
