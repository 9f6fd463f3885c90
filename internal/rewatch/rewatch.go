// Package rewatch keeps a watch of a query alive until its view is repaired.
package rewatch

import (
	"context"
	"errors"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/sleep"
)

const pause = time.Second

// Run calls watch, which yields only answers, and yields its error. After an ErrProgram that follows
// an answer it calls watch again, and does not repeat the error.
func Run(ctx context.Context, yield func(firn.SQLResult, error) bool, watch func(yield func(firn.SQLResult, error) bool) error) {
	hasAnswered, reported := false, ""
	for {
		err := watch(func(result firn.SQLResult, _ error) bool {
			hasAnswered, reported = true, ""
			return yield(result, nil)
		})
		if hasAnswered && errors.Is(err, firn.ErrProgram) {
			if err.Error() != reported && !yield(firn.SQLResult{}, err) {
				return
			}
			reported = err.Error()
			if err = sleep.For(ctx, pause); err == nil {
				continue
			}
		}
		if err != nil {
			yield(firn.SQLResult{}, err)
		}
		return
	}
}
