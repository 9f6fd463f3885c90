package dryrun

import (
	"regexp"
	"slices"
	"strings"
)

// A name says which harm or which note a pipeline accepts. It has no count and no stored value, so it
// stays the same while events are appended, and needs no quotes in a shell.

// AcceptName returns the name of a harmful finding, such as rows:view/pay.
func (f *Finding) AcceptName() string {
	name := nameFor(string(f.Kind), f.Subject)
	switch f.Kind {
	case Rows, States:
		if f.Failed > 0 {
			return name + ":fail"
		}
		return name
	case Past, Total, Upcast, Tags, Misfits, Schedules, Erasure, Snapshots, Hidden:
		return name
	}
	return name + ":" + gist(f.Text)
}

// CoveredBy returns the other names that accept a finding too. Whoever accepts that today's rows change
// has accepted that their past does, which is all that is left once later events overwrite the difference.
func (f *Finding) CoveredBy() []string {
	if f.Kind != Past {
		return nil
	}
	return []string{nameFor(string(Rows), f.Subject), nameFor(string(States), f.Subject)}
}

// NoteName returns the name of a note that begins with its subject, such as note:group/mail:no-event-type-Paidd.
func NoteName(note string) string {
	const subjectWordsMax = 5
	subject, text, _ := strings.Cut(note, ": ")
	if len(strings.Fields(subject)) > subjectWordsMax { // it has none
		return "note:" + gist(note)
	}
	return nameFor("note", subject) + ":" + gist(text)
}

func nameFor(kind, subject string) string {
	return kind + ":" + unsafeInName.ReplaceAllString(strings.ReplaceAll(subject, " ", "/"), "_")
}

var (
	unsafeInName = regexp.MustCompile(`[^\pL\pN._/-]`)

	// What follows the first clause of a message is examples and advice.
	token     = regexp.MustCompile("\"(?:\\\\.|[^\"\\\\])*\"|`[^`]*`|[;:.] |, (?:which|on which|in which|with|first|and|so|but|because|folded)\\b|[^\\s,;:\"`]*[^\\s,;:.\"`]")
	countOf   = regexp.MustCompile(` (?:in )?\d+ of \d+ \w+| (?:about )?\d+ `)
	storedKey = regexp.MustCompile(`the row "(?:\\.|[^"\\])*"`)

	fillers  = strings.Fields("a an the it its is are has have of for in to with that from this will would be")
	singular = strings.Fields("events rows streams schedules items bytes breaks users groups")
)

// gist returns the words that matter in the first clause of a message.
func gist(text string) string {
	text = storedKey.ReplaceAllString(text, "a row")
	text = countOf.ReplaceAllString(" "+text, " ")
	var words []string
	for _, word := range token.FindAllString(text, -1) {
		if endsClause := strings.HasSuffix(word, " ") || word[0] == ','; endsClause {
			break
		}
		if slices.Contains(singular, word) {
			word = strings.TrimSuffix(word, "s")
		}
		if safe := strings.Trim(unsafeInName.ReplaceAllString(word, "_"), "_"); safe != "" && !slices.Contains(fillers, word) {
			words = append(words, safe)
		}
	}
	return strings.Join(words, "-")
}
