package restore

import (
	"fmt"
	"strings"
	"time"

	"github.com/firndb/firn/backup"
	"github.com/firndb/firn/server"
)

// ErasureLine describes an erasure and its origin.
func ErasureLine(k *backup.KeptErasure) string {
	e := &k.Erasure
	line := e.ID.String()
	switch {
	case k.Lost:
		line += "  lost"
	case k.Err != nil:
		line += "  unreadable"
	case e.Request().StreamPrefixes != nil:
		line += "  " + e.Target()
	case e.Stream != "":
		line += fmt.Sprintf("  stream %q", e.Stream)
	default:
		line += fmt.Sprintf("  subject %q", e.Subject)
	}
	if prefix := server.ErasurePrefix(e); prefix != "" {
		line += fmt.Sprintf(" under the prefix %q", prefix)
	}
	if k.Origin.IsZero() {
		line += ", history not recorded"
	} else {
		line += fmt.Sprintf(", from history %v", k.Origin)
	}
	if !e.Requested.IsZero() {
		line += ", " + e.Requested.UTC().Format(time.RFC3339)
	}
	if e.Actor != "" {
		line += fmt.Sprintf(", by %q", e.Actor)
	}
	if k.Unencrypted {
		line += ", not encrypted"
	}
	return line
}

// ErasureLines describes each erasure on an indented line of its own.
func ErasureLines(list []backup.KeptErasure) string {
	var lines strings.Builder
	for i := range list {
		lines.WriteString("\n  " + ErasureLine(&list[i]))
	}
	return lines.String()
}

// ErasureList lists erasures under a heading in which %s is their number; "" if there are none.
func ErasureList(heading string, list []backup.KeptErasure) string {
	if len(list) == 0 {
		return ""
	}
	return fmt.Sprintf(heading, countErasures(len(list))) + ErasureLines(list)
}

func countErasures(n int) string {
	if n == 1 {
		return "1 erasure"
	}
	return fmt.Sprint(n, " erasures")
}
