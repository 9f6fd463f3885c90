//go:build integration

package console_test

import (
	"net/http"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/servertest"
)

func TestAFoldShowsItsProtections(t *testing.T) {
	t.Parallel()
	cluster := servertest.Start(t, 1)
	u := user{T: t, transport: http.DefaultTransport, db: cluster.Dial(), base: "http://" + cluster.HTTP(0) + "/console/"}
	if _, err := u.db.Append(t.Context(), firn.To("wallet-1", firn.Any, firn.Draft{Type: "Noted"})); err != nil {
		t.Fatal(err)
	}
	u.define(firn.FoldDefinition, "notes", `{fold: notes, category: wallet, on: {Noted: .notes += 1}}`)
	u.define(firn.FoldDefinition, "wallet", `{fold: wallet, category: wallet, permanent: true, on: {Noted: .balance += 1},
		constraints: {no-markup: '$event.type != "<b>x</b>"', small: {types: Noted, check: .balance < 9}}}`)

	u.get("definitions").has("permanent", "2 constraints")
	u.get("definition?kind=folds&name=notes").lacks("Constraints").lacks("Permanent")
	u.get("definition?kind=folds&name=wallet").has("Permanent.", "An append is refused", `no-markup $event.type != "<b>x</b>"`, "only after Noted")
	u.get("stream?name=wallet-1&since=.balanc").has("did you mean .balance?")
	u.get("stream?name=wallet-1").has("Use notes instead")

	for _, view := range []string{"", "&view=events"} {
		u.get("stream?name=wallet-1" + view).has("permanent").lacks("Erase…").follow("Erase a person's fields…").is(http.StatusOK)
	}
	u.define(firn.FoldDefinition, "card", `{fold: card, category: card, permanent: true, initial: {n: 0}, on: {Used: .n += 1},
		conserved: {money: .n}, unique: {number: .number}, constraints: {small: .n < 9}}`)
	u.get("definitions").has("3 constraints")
	u.get("definition?kind=folds&name=card").has("Conserved quantities", "money .n", "Unique values", "number .number")
	u.get("append?stream=card-1").appendEvent("type", "Used").is(http.StatusBadRequest).has("the conserved quantity money", "sum to 1")

	u.write("cart-1", "{}")
	u.get("stream?name=cart-1").lacks("permanent").follow("Erase…").has("Erase for good")
}
