package console

import (
	"maps"
	"net/http"
	"path"

	"github.com/firndb/firn"
)

// change is something that cannot be undone, so that the viewer has to confirm it.
//
// The page that asks has a plan in its form. That is the node's name for what the page shows: the
// object, its version and the kind of effect, but no count that may grow. The node compares the plan
// as it makes the change.
type change interface {
	// ask returns the page that shows what the change would do now.
	ask(v *visit) (page, error)

	// apply makes the change. The error is ErrConflict if the plan is no longer the node's.
	apply(v *visit, plan string) (answer, error)
}

// confirmed handles both the question and its answer. read takes the change from the address or the form.
func confirmed[C change](read func(*visit) (C, error)) handler {
	return signedIn(func(v *visit) (answer, error) {
		c, err := read(v)
		if err != nil {
			return nil, err
		}
		a, err := confirm(v, c)
		if question, ok := a.(page); ok && v.r.Method == http.MethodPost {
			question.Address = v.addressOfForm()
			return question, err
		}
		return a, err
	})
}

// confirm applies a change whose form has a plan. It asks if there is none, or if the node refuses it.
func confirm(v *visit, c change) (answer, error) {
	plan := v.r.PostForm.Get("plan")
	if plan == "" {
		return c.ask(v)
	}
	done, refusal := c.apply(v, plan)
	if !isAny(refusal, firn.ErrConflict) {
		return done, refusal
	}
	again, err := c.ask(v)
	again.Outdated, again.status = refusal, http.StatusConflict
	return again, err
}

// addressOfForm returns the address that asks for the change in the visit's form.
func (v *visit) addressOfForm() string {
	fields := maps.Clone(v.r.Form)
	for _, name := range []string{"plan", actorField} {
		fields.Del(name)
	}
	return path.Base(v.r.URL.Path) + "?" + fields.Encode()
}
