package aggregate_test

import (
	"encoding/json"
	"errors"
	"os"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client/aggregate"
)

type (
	undeclaredDeposit struct {
		Amount int `json:"amount"`
	}
	undeclaredWithdraw undeclaredDeposit
	depositInput       undeclaredDeposit
	withdrawInput      undeclaredDeposit
	transferInput      struct {
		First depositInput `json:"first"`
	}
	batchInput struct {
		Steps []any `json:"steps"`
	}
	embeddingInput struct{ *depositInput }
)

func (depositInput) InputName() string   { return "Deposit" }
func (*withdrawInput) InputName() string { return "Withdraw" }
func (transferInput) InputName() string  { return "Transfer" }
func (batchInput) InputName() string     { return "Batch" }

var vectorInputs = map[string]any{
	"plain": map[string]int{"amount": 10}, "spelt": json.RawMessage(`{"Deposit":{"amount":10}}`),
	"deposit": depositInput{10}, "withdraw": &withdrawInput{10},
	"undeclared deposit": undeclaredDeposit{10}, "undeclared withdraw": undeclaredWithdraw{10},
	"list": []any{depositInput{10}, withdrawInput{10}}, "map": map[string]withdrawInput{"step": {10}},
	"transfer": transferInput{depositInput{10}}, "batch": batchInput{[]any{depositInput{10}, withdrawInput{10}}},
	"embedding": embeddingInput{&depositInput{10}},
}

type inputRetry struct{ First, Then, Want string }

func TestInputVectors(t *testing.T) {
	var vectors struct {
		Command firn.ID
		Inputs  []struct {
			Input       string
			Fingerprint firn.ID
		}
		Retries []inputRetry
	}
	text, err := os.ReadFile("../scenarios/vectors/inputs.json")
	if err != nil {
		t.Fatal(err)
	}
	if err := json.Unmarshal(text, &vectors); err != nil {
		t.Fatal(err)
	}
	draft := func(input string) firn.Draft {
		if strings.HasSuffix(input, "withdraw") {
			return firn.Draft{Type: "Withdrawn"}
		}
		return firn.Draft{Type: "Deposited"}
	}
	byQuery := func(store firn.Store, input string) (firn.Appended, error) {
		q := countOf("a-1")
		q.Input = vectorInputs[input]
		return q.Decide(t.Context(), store, vectors.Command, func(int) ([]firn.Write, error) { return writeTo("a-1", draft(input)), nil })
	}
	byRepository := func(store firn.Store, input string) (firn.Appended, error) {
		repo := aggregate.New(store, aggregate.Type[int]{Category: "a", Apply: countOf("").Apply}, aggregate.Options{})
		_, done, err := repo.WithInput(vectorInputs[input]).Decide(t.Context(), "1", vectors.Command, func(aggregate.Aggregate[int]) ([]firn.Draft, error) {
			return []firn.Draft{draft(input)}, nil
		})
		return done, err
	}
	for _, v := range vectors.Inputs {
		spy := &commandSpy{Store: firn.NewMemory(firn.MemoryOptions{})}
		if _, err := byQuery(spy, v.Input); err != nil || spy.seen.Input != v.Fingerprint {
			t.Errorf("%s: %s, %v; want %s", v.Input, spy.seen.Input, err, v.Fingerprint)
		}
	}
	for _, v := range append(vectors.Retries, inputRetry{"deposit", "embedding", "id-reused"}) {
		for _, decide := range []func(firn.Store, string) (firn.Appended, error){byQuery, byRepository} {
			store := firn.NewMemory(firn.MemoryOptions{})
			if _, err := decide(store, v.First); err != nil {
				t.Fatal(err)
			}
			done, err := decide(store, v.Then)
			got := map[string]bool{
				"id-reused": errors.Is(err, firn.ErrIDReused),
				"assumed":   done.Repeated && done.RetryAssumed,
				"retry":     done.Repeated && !done.RetryAssumed && !done.InputUnchecked,
			}
			if !got[v.Want] {
				t.Errorf("%+v: %+v, %v", v, done, err)
			}
		}
	}
}
