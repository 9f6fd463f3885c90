package loans

import (
	"context"
	"encoding/json"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
)

// Join registers a member. It fails with a conflict if the member exists.
func Join(ctx context.Context, db *client.Client, member, name string) (firn.Appended, error) {
	data, err := json.Marshal(map[string]string{"name": name})
	if err != nil {
		return firn.Appended{}, err
	}
	return db.Append(ctx, firn.To("member-"+member, firn.None, firn.Draft{Type: "Joined", Data: data}))
}

// Profile returns the data with which a member has joined.
func Profile(ctx context.Context, db *client.Client, member string) (profile map[string]string, err error) {
	for e, err := range db.Read(ctx, firn.Query{Stream: "member-" + member, Limit: 1}) {
		if e.Fault != nil {
			return nil, e.Fault
		}
		if err == nil {
			err = json.Unmarshal(e.Data, &profile)
		}
		if err != nil {
			return nil, err
		}
	}
	return profile, nil
}

// Remind appends a reminder to each loan that becomes overdue, until the context ends.
func Remind(ctx context.Context, db *client.Client) error {
	return client.Handle(ctx, db, "reminders", client.HandleOptions{}, func(ctx context.Context, d firn.Delivery) error {
		reminded := firn.Draft{ID: firn.DeriveID(d.Event.ID, 0), Type: "Reminded"}
		_, err := db.Append(ctx, firn.To(d.Event.Stream, firn.Any, reminded))
		return err
	})
}

// Story returns the types of a loan's events up to a point, such as firn.MomentPoint(yesterday).
func Story(ctx context.Context, db *client.Client, id string, at firn.Point) (types []string, err error) {
	for e, err := range db.Read(ctx, firn.Query{Stream: "loan-" + id, Bound: at}) {
		if err != nil {
			return nil, err
		}
		types = append(types, e.Type)
	}
	return types, nil
}
