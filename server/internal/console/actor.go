package console

import (
	"strings"

	"github.com/firndb/firn/internal/access"
)

// shortActor abbreviates the subject that a provider has given an actor, which is often a UUID.
func shortActor(text string) string {
	const subjectRunesMax, shownRunes = 24, 8
	actor := access.ParseActor(text)
	start := actor.User + ":" + actor.Tenant + ":"
	subject := []rune(strings.TrimPrefix(text, start))
	if !actor.FromProvider() || len(subject) <= subjectRunesMax {
		return text
	}
	return start + string(subject[:shownRunes]) + "…"
}
