// Package loans is a library's loan desk. A book is lent once, a member has at most three, and
// a loan becomes overdue by itself. docs/learn/tutorial.md builds it step by step.
package loans

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/client/aggregate"
)

// ErrRefused means that a rule of the library forbids a command.
var ErrRefused = errors.New("refused")

// Loan is the data of the event Lent.
type Loan struct {
	Book   string    `json:"book"`
	Member string    `json:"member"`
	Due    time.Time `json:"due"`
}

func (l Loan) tags() []string { return []string{"book:" + l.Book, "member:" + l.Member} }

// openLoans has the loans that are open, by their stream.
type openLoans map[string]Loan

func noLoans() openLoans { return openLoans{} }

func evolve(loans openLoans, e firn.Event) (openLoans, error) {
	switch e.Type {
	case "Lent":
		var loan Loan
		if err := json.Unmarshal(e.Data, &loan); err != nil {
			return nil, err
		}
		loans[e.Stream] = loan
	case "Returned":
		delete(loans, e.Stream)
	}
	return loans, nil
}

// commandID gives the same id for the same name, so that a request can be sent again.
func commandID(name string) firn.ID { return firn.NameID(firn.ID{}, name) }

// GiveBack ends a loan.
func GiveBack(ctx context.Context, db *client.Client, id string) (firn.Appended, error) {
	stream := "loan-" + id
	query := aggregate.Query[openLoans]{
		Stream: stream, Match: firn.Match{{All: true}}, Initial: noLoans, Apply: evolve,
	}
	return query.Decide(ctx, db, commandID(stream+"/return"), func(loans openLoans) ([]firn.Write, error) {
		loan, isOpen := loans[stream]
		if !isOpen {
			return nil, fmt.Errorf("%w: there is no loan %s", ErrRefused, id)
		}
		returned := firn.Draft{Type: "Returned", Tags: loan.tags()}
		return []firn.Write{firn.To(stream, firn.Any, returned), firn.CancelSchedule(stream + "/due")}, nil
	})
}

// Lend lends a book. Called again with the same id, it returns the first result.
func Lend(ctx context.Context, db *client.Client, id string, loan Loan) (firn.Appended, error) {
	stream := "loan-" + id
	data, err := json.Marshal(loan)
	if err != nil {
		return firn.Appended{}, err
	}
	query := aggregate.Query[openLoans]{
		Match:   firn.Match{{Tags: []string{"book:" + loan.Book}}, {Tags: []string{"member:" + loan.Member}}},
		Initial: noLoans, Apply: evolve,
	}
	return query.Decide(ctx, db, commandID(stream+"/lend"), func(loans openLoans) ([]firn.Write, error) {
		for _, other := range loans {
			if other.Book == loan.Book {
				return nil, fmt.Errorf("%w: %s is out", ErrRefused, loan.Book)
			}
		}
		if len(loans) >= 3 { // none is of this book, so all are this member's
			return nil, fmt.Errorf("%w: %s has three books", ErrRefused, loan.Member)
		}
		return []firn.Write{
			firn.To(stream, firn.None, firn.Draft{Type: "Lent", Data: data, Tags: loan.tags()}),
			firn.ScheduleAt(stream+"/due", loan.Due,
				firn.To(stream, firn.Any, firn.Draft{Type: "Overdue"}), firn.UnlessHas(stream, "Returned")),
		}, nil
	})
}
