package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client/aggregate"
)

const bodyBytesMax = 4 << 10

func routes(db firn.Store) http.Handler {
	repo := aggregate.New(db, bookings, aggregate.Options{})
	mux := http.NewServeMux()
	mux.HandleFunc("PUT /bookings/{id}", func(w http.ResponseWriter, r *http.Request) {
		b, err := parseBooking(w, r)
		if err == nil {
			_, err = b.rivals().Decide(r.Context(), db, firn.NewID(), b.book)
		}
		respond(w, "booked", err)
	})
	mux.HandleFunc("DELETE /bookings/{id}", func(w http.ResponseWriter, r *http.Request) {
		_, _, err := repo.Decide(r.Context(), r.PathValue("id"), firn.NewID(), cancel)
		respond(w, "cancelled", err)
	})
	return mux
}

func parseBooking(w http.ResponseWriter, r *http.Request) (b booking, err error) {
	if err := json.NewDecoder(http.MaxBytesReader(w, r.Body, bodyBytesMax)).Decode(&b); err != nil {
		return b, firn.Errorf(firn.ErrInvalid, "the body is not a booking: %v", err)
	}
	b.ID = r.PathValue("id")
	return b, b.check()
}

func respond(w http.ResponseWriter, success string, err error) {
	switch {
	case err == nil:
		fmt.Fprintln(w, success)
	case errors.As(err, new(refusal)), errors.Is(err, firn.ErrConflict):
		http.Error(w, err.Error(), http.StatusConflict)
	case errors.Is(err, firn.ErrNotFound):
		http.Error(w, err.Error(), http.StatusNotFound)
	case errors.Is(err, firn.ErrInvalid), errors.Is(err, firn.ErrTooLarge):
		http.Error(w, err.Error(), http.StatusBadRequest)
	default:
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
	}
}
