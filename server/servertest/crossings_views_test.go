//go:build integration

package servertest_test

import (
	"fmt"
	"slices"

	"github.com/firndb/firn"
)

// The step of TestCrossings that asks in SQL.

// defineViews gives each team a view with a row for each event, and a shared one with a row for each stream.
func (x *crossing) defineViews() {
	for _, team := range crossingTeams {
		source := fmt.Sprintf("view: %s\ncategory: %[1]s\nkey: $event.data.number\non: {'*': '{stream: $event.stream, type: $event.type}'}\ncolumns: {stream: text, type: text}", team)
		_, err := x.nodes.admin.Define(x.ctx, firn.ViewDefinition, team, []byte(source), firn.Any)
		x.expect(err)
		source = fmt.Sprintf("view: %s_last\ncategory: %[1]s\nrow_security: true\non: {'*': '{number: $event.data.number}'}\ncolumns: {number: integer}\nsearch: _key", team)
		_, err = x.nodes.admin.Define(x.ctx, firn.ViewDefinition, team+"_last", []byte(source), firn.Any)
		x.expect(err)
	}
}

// askSQL compares a view, and the table events, with the visible events of the model.
func (x *crossing) askSQL() {
	r, team := x.route(oneOf(x, crossingUsers...), byTCP), oneOf(x, crossingTeams...)
	user := x.model.users[r.user]
	sql, refusals := "SELECT CAST(_key AS INTEGER), stream, type FROM "+team+" ORDER BY _position", user.refusalsForAll(team+"-")
	ofView := !x.oneIn(3)
	shared := ofView && x.oneIn(2)
	if shared {
		sql = fmt.Sprintf("SELECT number, _key, '' FROM %s_last WHERE matches(_key, '%[1]s') ORDER BY _position", team)
		refusals = user.refusals(user.covers(team + "-"))
	}
	if !ofView {
		sql, refusals = "SELECT data->>'number', stream, type FROM events WHERE category = '"+team+"' ORDER BY position", user.refusals(true)
	}
	x.say("%v asks %s", r, sql)

	limited := func(stream string) bool { // limits may lag in a view
		common := x.model.categoryLimits[team]
		return ofView && (x.model.streams[stream].limits != firn.Limits{} || common.MaxAge > 0 || common.MaxCount > 0)
	}
	var got firn.SQLResult
	err := x.call(r, func(d crossingDoor) (err error) {
		got, err = d.(tcpDoor).db.SQL(x.ctx, firn.SQLQuery{SQL: sql})
		return err
	})
	if !x.expect(err, refusals...) {
		return
	}
	var want [][]any
	for _, e := range x.model.events {
		if types := x.model.typesOf(e); teamOf(e.stream) == team && x.model.visible(e) && user.covers(e.stream) && !limited(e.stream) {
			want = slices.DeleteFunc(want, func(row []any) bool { return shared && row[1] == e.stream })
			want = append(want, []any{int64(e.number), e.stream, types[len(types)-1]})
		}
	}
	rows := slices.DeleteFunc(got.Rows, func(row []any) bool { return limited(row[1].(string)) })
	// A view's old version answers until the one with new upcasters is built, so its types may differ.
	same := func(a, b []any) bool { return slices.Equal(a, b) || ofView && slices.Equal(a[:2], b[:2]) }
	if !slices.EqualFunc(rows, want, same) {
		x.fail("the answer is %v, and the visible events are %v", rows, want)
	}
}
