//go:build integration

package web_test

import (
	"strings"
	"testing"

	"github.com/firndb/firn/server/internal/web"
)

func TestWeakeningAFoldMustBeAskedFor(t *testing.T) {
	t.Parallel()
	d := newDoor(t, web.Options{})
	const (
		put       = "PUT /v1/definitions/folds/a"
		plain     = "{fold: a, category: a, on: {T: .n += 1}}"
		permanent = "{fold: a, category: a, on: {T: .n += 1}, permanent: true}"
	)
	with := func(option string) string { return strings.Replace(source(plain), "{", "{"+option+",", 1) }
	d.send("POST /v1/append", `{"events":[{"stream":"a-1","type":"T"}]}`).wants(t, 200)
	d.send(put, source(permanent)).wants(t, 200)
	d.send(put, source(permanent+" # the same protections")).wants(t, 200)
	d.send("POST /v1/stream/delete", `{"stream":"a-1"}`).wants(t, 400, "permanent")

	names := d.send(put, source(plain)).wants(t, 400, "no longer makes").unaccepted(t)
	d.send(put, with(`"force":true`)).unaccepted(t)
	d.send("DELETE /v1/definitions/folds/a", "").unaccepted(t)
	d.send(put, accepting(plain, names...)).wants(t, 200)

	d.send(put, source(permanent)).wants(t, 200)
	d.send("DELETE /v1/definitions/folds/a?accept="+names[0], "").wants(t, 200)
	d.send("POST /v1/stream/delete", `{"stream":"a-1"}`).wants(t, 200)
}

func TestUpcastingUnderConstraintsMustBeAskedFor(t *testing.T) {
	t.Parallel()
	d := newDoor(t, web.Options{})
	const put = "PUT /v1/definitions/upcasters/u"
	const tenfold = "{upcaster: u, steps: [{type: T, from: 1, to: 2, jq: .n *= 10}]}"
	d.send("PUT /v1/definitions/folds/a", source("{fold: a, category: a, on: {T: .n += $event.data.n}, constraints: {covered: .n >= 0}}")).wants(t, 200)
	names := d.send(put, source(tenfold)).wants(t, 400, "upcast differently").unaccepted(t)
	d.send(put, accepting(tenfold, names...)).wants(t, 200)
	d.send(put, source(tenfold)).wants(t, 200)
	names = d.send("DELETE /v1/definitions/upcasters/u", "").wants(t, 400, "upcast differently").unaccepted(t)
	d.send("DELETE /v1/definitions/upcasters/u?accept="+strings.Join(names, ","), "").wants(t, 200)
}
