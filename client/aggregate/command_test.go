package aggregate_test

import (
	"context"
	"encoding/json"
	"errors"
	"math/big"
	"os"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client/aggregate"
)

func countOf(stream string) aggregate.Query[int] {
	return aggregate.Query[int]{Stream: stream, Match: firn.Match{{All: true}}, Apply: func(n int, _ firn.Event) (int, error) { return n + 1, nil }}
}

// onceTo returns a decision that refuses unless the state is 0.
func onceTo(stream string, tags ...string) aggregate.QueryDecision[int] {
	return func(n int) ([]firn.Write, error) {
		if n > 0 {
			return nil, errors.New("refused")
		}
		return writeTo(stream, tagged("T", 1, tags...)), nil
	}
}

// commandSpy notes the command of the latest append.
type commandSpy struct {
	firn.Store
	seen firn.Command
}

func (s *commandSpy) Append(ctx context.Context, writes ...firn.Write) (firn.Appended, error) {
	if c, _ := firn.SplitCommand(writes); c != nil {
		s.seen = *c
	}
	return s.Store.Append(ctx, writes...)
}

func TestFingerprintVectors(t *testing.T) {
	var vectors struct {
		Command firn.ID
		Targets []struct {
			Stream, Category, Prefix string
			Query                    firn.Match
			Fingerprint              firn.ID
		}
		Inputs []struct {
			JSON        []string
			Fingerprint firn.ID
		}
	}
	text, err := os.ReadFile("../scenarios/vectors/fingerprints.json")
	if err == nil {
		err = json.Unmarshal(text, &vectors)
	}
	if err != nil || len(vectors.Inputs) == 0 {
		t.Fatalf("there are no vectors: %v", err)
	}
	sent := func(q aggregate.Query[int]) firn.Command {
		spy := &commandSpy{Store: firn.Memory()}
		if _, err := q.Decide(t.Context(), spy, vectors.Command, onceTo("order-1")); err != nil {
			t.Fatal(err)
		}
		return spy.seen
	}
	for _, v := range vectors.Targets {
		q := countOf(v.Stream)
		if q.Category, q.Prefix = v.Category, v.Prefix; v.Query != nil {
			q.Match = v.Query
		}
		if got := sent(q).Target; got != v.Fingerprint {
			t.Errorf("%+v has the fingerprint %s", v, got)
		}
	}
	for _, v := range vectors.Inputs {
		for _, text := range v.JSON {
			q := countOf("order-1")
			q.Input = json.RawMessage(text)
			if got := sent(q).Input; got != v.Fingerprint {
				t.Errorf("%s has the fingerprint %s, want %s", text, got, v.Fingerprint)
			}
		}
	}
}

func TestCommandIDStandsForOneQuery(t *testing.T) {
	for _, idempotent := range []bool{false, true} {
		db, id := firn.Memory(), firn.NewID()
		decide := func(loaded, written string) (firn.Appended, error) {
			q := countOf(loaded)
			q.Idempotent = idempotent
			return q.Decide(t.Context(), db, id, onceTo(written))
		}
		first, err := decide("a-1", "b-1")
		if err != nil {
			t.Fatal(err)
		}
		mustAppend(t, db, "a-1", tagged("T", 1))
		if again, err := decide("a-1", "b-1"); err != nil || !again.Repeated || again.Position != first.Position {
			t.Errorf("idempotent %t: the retry gives %+v, %v", idempotent, again, err)
		}
		for _, written := range []string{"b-1", "b-2"} {
			if _, err := decide("a-2", written); !errors.Is(err, firn.ErrIDReused) {
				t.Errorf("idempotent %t: another query that writes %s gives %v", idempotent, written, err)
			}
		}
	}
}

type ownJSON struct {
	time.Time
	cents int
}

func (o ownJSON) MarshalJSON() ([]byte, error) { return json.Marshal([]any{o.Time, o.cents}) }

func TestRepositoryWithInput(t *testing.T) {
	type withdrawal struct{ Amount int }
	type money struct {
		Currency string
		cents    int
	}
	type Dated struct {
		time.Time
		Amount int
	}
	type cached struct {
		Amount int
		text   string `json:"-"`
	}
	repo := aggregate.New(firn.Memory(), aggregate.Type[int]{Category: "a", Apply: countOf("").Apply}, aggregate.Options{})
	command := firn.NewID()
	for _, step := range []struct {
		account  string
		input    any
		repeated bool
		want     error
	}{
		{"1", withdrawal{10}, false, nil},
		{"1", map[string]float64{"Amount": 10}, true, nil},
		{"1", withdrawal{99}, false, firn.ErrIDReused},
		{"2", withdrawal{5}, false, nil},
		{"3", struct{ amount int }{5}, false, firn.ErrInvalid},
		{"3", struct{ Amount big.Int }{*big.NewInt(5)}, false, firn.ErrInvalid},
		{"3", map[string]any{"lines": []any{struct{ cents int }{5}}}, false, firn.ErrInvalid},
		{"3", money{"EUR", 5}, false, firn.ErrInvalid},
		{"3", struct{ money }{}, false, firn.ErrInvalid},
		{"3", Dated{Amount: 5}, false, firn.ErrInvalid},
		{"3", &struct{ *Dated }{&Dated{Amount: 5}}, false, firn.ErrInvalid},
		{"5", []any{struct{ time.Time }{}, struct{ withdrawal }{}, cached{text: "5"}, ownJSON{}, wrapperspb.Int64(5)}, false, nil},
		{"3", &struct{ Amount big.Int }{*big.NewInt(5)}, false, nil},
		{"4", []any{time.Unix(0, 0), big.NewInt(5), struct{}{}, nil}, false, nil},
	} {
		_, done, err := repo.WithInput(step.input).Decide(t.Context(), step.account, command, func(aggregate.Aggregate[int]) ([]firn.Draft, error) {
			return []firn.Draft{{Type: "Withdrawn"}}, nil
		})
		if !errors.Is(err, step.want) || done.Repeated != step.repeated || done.InputUnchecked {
			t.Errorf("%+v: got %+v, %v", step, done, err)
		}
	}
}

func TestWithInputTakesTheValueAtOnce(t *testing.T) {
	repo := aggregate.New(firn.Memory(), aggregate.Type[int]{Category: "a", Apply: countOf("").Apply}, aggregate.Options{})
	command, input := firn.NewID(), map[string]int{"amount": 10}
	withdraw := func(aggregate.Aggregate[int]) ([]firn.Draft, error) { return []firn.Draft{{Type: "Withdrawn"}}, nil }
	ten := repo.WithInput(input)
	input["amount"] = 99
	if _, _, err := ten.Decide(t.Context(), "1", command, withdraw); err != nil {
		t.Fatal(err)
	}
	if _, _, err := repo.WithInput(input).Decide(t.Context(), "1", command, withdraw); !errors.Is(err, firn.ErrIDReused) {
		t.Errorf("with another amount: %v", err)
	}
}

func TestLastOfQueryRefusesAfterDelete(t *testing.T) {
	db := firn.Memory()
	q := countOf("")
	q.Match, q.Last = firn.Match{{Tags: []string{"series:a"}}}, true
	mustAppend(t, db, "invoice-1", tagged("T", 1, "series:a"))
	if _, err := db.Change(t.Context(), "invoice-1", firn.Any, firn.Delete{}); err != nil {
		t.Fatal(err)
	}
	if _, err := q.Decide(t.Context(), db, firn.ID{}, onceTo("invoice-2", "series:a")); !errors.Is(err, firn.ErrProgram) {
		t.Errorf("got %v, want ErrProgram", err)
	}
}

func TestRetrySaysThatItsInputWasNotCompared(t *testing.T) {
	for _, marked := range []bool{false, true} {
		db, id, q := firn.Memory(), firn.NewID(), countOf("a-1")
		var err error
		if marked {
			_, err = q.Decide(t.Context(), db, id, onceTo("a-1"))
		} else {
			_, err = db.Append(t.Context(), firn.To("a-1", firn.Any, firn.Draft{ID: firn.DeriveID(id, 0), Type: "T"}))
		}
		if err != nil {
			t.Fatal(err)
		}
		q.Input = 10
		if done, err := q.Decide(t.Context(), db, id, onceTo("a-1")); err != nil || !done.Repeated || !done.InputUnchecked {
			t.Errorf("marked %t: got %+v, %v", marked, done, err)
		}
	}
}
