package testenv

import (
	"fmt"
	"strings"
	"testing"
)

// recorder is a test that only collects its errors.
type recorder struct {
	testing.TB
	errors []string
}

func (r *recorder) Name() string { return fmt.Sprintf("%s %p", r.TB.Name(), r) }

func (r *recorder) Errorf(format string, args ...any) {
	r.errors = append(r.errors, fmt.Sprintf(format, args...))
}

func TestOnlyRepairsThatWereNotAllowedFail(t *testing.T) {
	r := new(recorder)
	t.Run("a node", func(t *testing.T) {
		r.TB = t
		log := NodeLogger(r)
		log.Warn("no repair")
		log.Warn("too early", "repair", "views")
		AllowRepairs(r, RepairViews)
		log.Warn("allowed", "repair", "views")
		CheckRepairs(r, `{"msg":"allowed","repair":"views"}`+"\n"+`{"msg":"another kind","repair":"view"}`)
	})
	if len(r.errors) != 2 || !strings.Contains(r.errors[0], "another kind") || !strings.Contains(r.errors[1], "too early") {
		t.Errorf("got %q", r.errors)
	}
}
