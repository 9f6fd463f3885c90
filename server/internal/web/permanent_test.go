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

	d.send(put, source(plain)).wants(t, 400, "would weaken")
	d.send(put, with(`"force":true`)).wants(t, 400, "would weaken")
	d.send("DELETE /v1/definitions/folds/a", "").wants(t, 400, "would weaken")
	d.send(put, with(`"weaken":true`)).wants(t, 200)

	d.send(put, source(permanent)).wants(t, 200)
	d.send("DELETE /v1/definitions/folds/a?weaken=true", "").wants(t, 200)
	d.send("POST /v1/stream/delete", `{"stream":"a-1"}`).wants(t, 200)
}

func TestUpcastingUnderConstraintsMustBeAskedFor(t *testing.T) {
	t.Parallel()
	d := newDoor(t, web.Options{})
	const put = "PUT /v1/definitions/upcasters/u"
	tenfold := source("{upcaster: u, steps: [{type: T, from: 1, to: 2, jq: .n *= 10}]}")
	d.send("PUT /v1/definitions/folds/a", source("{fold: a, category: a, on: {T: .n += $event.data.n}, constraints: {covered: .n >= 0}}")).wants(t, 200)
	d.send(put, tenfold).wants(t, 400, "upcast differently")
	d.send(put, strings.Replace(tenfold, "{", `{"weaken":true,`, 1)).wants(t, 200)
	d.send(put, tenfold).wants(t, 200)
	d.send("DELETE /v1/definitions/upcasters/u", "").wants(t, 400, "upcast differently")
	d.send("DELETE /v1/definitions/upcasters/u?weaken=true", "").wants(t, 200)
}
