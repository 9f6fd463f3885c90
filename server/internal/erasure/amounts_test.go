package erasure_test

import (
	"encoding/json"
	"errors"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
)

func TestErasureKeepsTheAmountsOfALedger(t *testing.T) {
	const adds = `.balance += $event.data.amount | .name = $event.data.name`
	for _, c := range []struct {
		rule, erases string
		refused      bool
	}{
		{adds, `replace: {/name: ""}`, false},
		{adds, `replace: {/age: 0, /text: ""}`, false},
		{adds, `replace: {/amount: 0}`, true},
		{adds, `data: all`, true},
		{`.balance += ($event.data.text | tonumber)`, `replace: {/text: ""}`, true},
		{`merge`, `replace: {/age: 0}`, true},
		{`ignore`, `data: all`, false},
	} {
		s := newShop(t)
		s.define(`{upcaster: personal, personal: [{type: Paid, subject: customer, ` + c.erases + `}]}`)
		paid := firn.Draft{Type: "Paid", Tags: []string{ada.Subject}, Data: []byte(`{"name":"Ada","age":36,"amount":10,"text":"2.50"}`)}
		if _, err := s.Append(t.Context(), firn.To("account-1", firn.Any, paid)); err != nil {
			t.Fatal(err)
		}
		source := "fold: account\ncategory: account\nconstraints: {any: 'true'}\non:\n  Paid: " + c.rule
		body, _ := json.Marshal(map[string]any{"source": source, "category": "account", "constrained": true})
		s.apply(&command.Define{ID: firn.NewID(), Class: command.ClassFold, Name: []byte("account"), Body: body})

		_, err := s.erase(ada)
		refused := errors.Is(err, firn.ErrConflict) && strings.Contains(err.Error(), "would change a number")
		if refused != c.refused || !refused && err != nil {
			t.Errorf("%s, with %s: %v", c.rule, c.erases, err)
		}
		if refused && s.mustErase(firn.EraseRequest{Subject: ada.Subject, Force: true}).Events != 1 {
			t.Errorf("%s, with %s: the forced erasure has not changed the event", c.rule, c.erases)
		}
	}
}
