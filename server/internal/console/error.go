package console

import (
	"errors"
	"net/http"
	"slices"

	"github.com/firndb/firn"
)

func errorPage(err error) page {
	p := page{template: "error", status: http.StatusInternalServerError, Title: "Something went wrong"}
	switch {
	case isAny(err, firn.ErrNotFound, firn.ErrBeforeStore):
		p.status, p.Title = http.StatusNotFound, "Not found"
	case isAny(err, firn.ErrDeleted, firn.ErrTombstoned):
		p.status, p.Title = http.StatusGone, "This stream was deleted"
	case isAny(err, firn.ErrConflict, firn.ErrAlreadyExists, firn.ErrIncomplete):
		p.status, p.Title = http.StatusConflict, "Something has changed in the meantime"
	case isAny(err, firn.ErrForbidden):
		p.status, p.Title = http.StatusForbidden, "You do not have access"
	case isAny(err, firn.ErrInvalid, firn.ErrTooLarge, firn.ErrOtherHistory, firn.ErrProgram):
		p.status, p.Title = http.StatusBadRequest, "This request is not valid"
	case isAny(err, firn.ErrUnavailable, firn.ErrNotLeader, firn.ErrBusy, firn.ErrTimeout):
		p.status, p.Title = http.StatusServiceUnavailable, "The cluster cannot answer right now"
	}
	p.data = struct{ Title, Detail string }{p.Title, err.Error()}
	return p
}

// formStatus is the status of a form that is shown again, with what was typed and its problem.
func formStatus(problem error) int {
	if problem == nil {
		return http.StatusOK
	}
	return errorPage(problem).status
}

func isAny(err error, kinds ...firn.Kind) bool {
	return slices.ContainsFunc(kinds, func(kind firn.Kind) bool { return errors.Is(err, kind) })
}

// ignore returns err, unless it is of one of the kinds.
func ignore(err error, kinds ...firn.Kind) error {
	if isAny(err, kinds...) {
		return nil
	}
	return err
}
