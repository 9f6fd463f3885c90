package client

import (
	"cmp"
	"errors"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/firndb/firn"
)

// Park wraps an error of a handler to say that retries will not help. [Handle]
// then parks the event at once, with the error as the reason.
func Park(err error) error { return &outcomeError{err, firn.Park, 0} }

// RetryAfter wraps an error of a handler to say when the event should be
// delivered again, instead of after the group's backoff.
func RetryAfter(err error, delay time.Duration) error {
	return &outcomeError{err, firn.RetryLater, delay}
}

// NotNow wraps an error of a handler to say that the event is sound, but cannot be
// handled yet, as at a rate limit. It is like [RetryAfter], but does not count as an
// attempt, so the event is never parked for it.
func NotNow(err error, delay time.Duration) error {
	return &outcomeError{cmp.Or(err, errNotNow), firn.NotNow, delay}
}

var errNotNow = errors.New("not now")

// Stop wraps an error of a handler to say that it cannot work at all. [Handle]
// then handles no further event and returns the error. The event goes to
// another consumer, and this delivery does not count as an attempt.
func Stop(err error) error { return &stopError{err} }

type stopError struct{ error }

func (e *stopError) Unwrap() error { return e.error }

// outcomeError is an error of a handler that decides what happens to the event.
type outcomeError struct {
	error
	outcome firn.Outcome
	delay   time.Duration
}

func (e *outcomeError) Unwrap() error { return e.error }

// delayMax is the longest delay that a group accepts.
const delayMax = 24 * time.Hour

// reasonBytesMax is the longest reason that is kept with an event.
const reasonBytesMax = 1 << 10

// answerTo returns the settlement for the result of a handler.
func answerTo(t firn.Token, err error) firn.Settlement {
	a := firn.Settlement{Token: t, Outcome: firn.Ack}
	if err == nil {
		return a
	}
	a.Outcome = firn.RetryLater
	var say *outcomeError
	if errors.As(err, &say) {
		a.Outcome, a.Delay = say.outcome, min(max(say.delay, 0), delayMax)
	}
	a.Reason = cut(err.Error())
	return a
}

// cut makes a text usable as a reason: valid UTF-8, and not too long.
func cut(text string) string {
	text = strings.ToValidUTF8(text, "\uFFFD")
	if len(text) <= reasonBytesMax {
		return text
	}
	text = text[:reasonBytesMax-len("…")]
	for len(text) > 0 {
		if r, size := utf8.DecodeLastRuneInString(text); r != utf8.RuneError || size > 1 {
			break
		}
		text = text[:len(text)-1]
	}
	return text + "…"
}
