package access

import (
	"context"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/spelling"
)

// CheckPrefixes refuses a new rule whose prefix looks like a slip that opens streams. A prefix that the
// stored rules have already passes. force says how the caller can insist.
func CheckPrefixes(ctx context.Context, store spelling.StreamLister, stored, next firn.Rules, force string) error {
	allowed, denied := newPrefixes(stored.Allow, next.Allow), newPrefixes(stored.Deny, next.Deny)
	for _, prefix := range slices.Concat(allowed, denied) {
		if !hasPattern(prefix) {
			continue
		}
		if found, err := listNames(ctx, store, prefix, ""); err != nil {
			return err
		} else if found == nil {
			return firn.Errorf(firn.ErrInvalid, "no stream begins with %.80q. A prefix has no wildcards, no commas, and no placeholder but %s; give one prefix at a time, as the streams spell it, or %s", prefix, Placeholder, force)
		}
	}
	for _, prefix := range allowed {
		if EndsInWord(prefix) {
			return firn.Errorf(firn.ErrInvalid, "the prefix %.80q does not end in a separator, so it also opens streams such as %.90q; end it with one, as in %.90q. To open the stream %.80[1]q itself, and those others too, %[4]s",
				prefix, prefix+"2-1", prefix+"-", force)
		}
	}
	for _, prefix := range denied {
		fixed, _, _ := strings.Cut(prefix, Placeholder)
		meant, err := meantPrefix(ctx, store, fixed)
		if err != nil {
			return err
		}
		if meant != "" {
			return firn.Errorf(firn.ErrInvalid, "no stream begins with %.80q, so the rule would deny nothing; did you mean %.80q? If those streams are yet to come, %s", fixed, meant, force)
		}
	}
	return nil
}

// NeedsForce reports whether [CheckPrefixes] refuses the rules in an empty store.
func NeedsForce(rules firn.Rules) bool {
	return slices.ContainsFunc(newPrefixes(nil, rules.Allow), EndsInWord) || slices.ContainsFunc(newPrefixes(nil, slices.Concat(rules.Allow, rules.Deny)), hasPattern)
}

// newPrefixes leaves out system streams, which a rule names one by one.
func newPrefixes(stored, next []firn.Rule) (all []string) {
	for _, r := range next {
		isStored := slices.ContainsFunc(stored, func(old firn.Rule) bool { return old.Prefix == r.Prefix })
		if r.Prefix != "" && !isStored && !firn.IsSystem(r.Prefix) {
			all = append(all, r.Prefix)
		}
	}
	return all
}

// hasPattern reports whether a prefix looks like a list, a glob, a regular expression or SQL's LIKE.
func hasPattern(prefix string) bool {
	return strings.ContainsAny(strings.ReplaceAll(prefix, Placeholder, ""), `,*?%^[]{}|\`)
}

// IsSeparator reports whether a character ends a word of a stream's name.
func IsSeparator(r rune) bool { return !unicode.In(r, unicode.Letter, unicode.Number, unicode.Mark) }

// EndsInWord reports whether a prefix also matches longer words, as acme matches acme2.
func EndsInWord(prefix string) bool {
	last, _ := utf8.DecodeLastRuneInString(prefix)
	return !IsSeparator(last)
}

// ThroughSeparator cuts a name after the first separator from an offset on.
func ThroughSeparator(name string, offset int) string {
	i := strings.IndexFunc(name[offset:], IsSeparator)
	if i < 0 {
		return name
	}
	_, size := utf8.DecodeRuneInString(name[offset+i:])
	return name[:offset+i+size]
}

// meantPrefix returns a similar prefix that streams have, if none has this one. It corrects the first word
// at which the prefix leaves the stored names.
func meantPrefix(ctx context.Context, store spelling.StreamLister, prefix string) (string, error) {
	for known := ""; known != prefix; {
		next := ThroughSeparator(prefix, len(known))
		found, err := listNames(ctx, store, next, "")
		if err != nil {
			return "", err
		}
		if found != nil {
			known = next
			continue
		}
		words, err := nextWords(ctx, store, known, next[len(known):])
		if meant := spelling.Mistyped(next[len(known):], words); meant != "" {
			return known + meant + prefix[len(next):], err
		}
		return "", err
	}
	return "", nil
}

const (
	listingsMax  = 500 // for one prefix
	listedAtOnce = 16
)

// nextWords returns the words, with their separators, that follow a prefix in the names of streams. There may
// be too many, so it first looks for the usual spellings of one word.
func nextWords(ctx context.Context, store spelling.StreamLister, prefix, word string) (words []string, _ error) {
	for _, spelt := range []string{strings.ToLower(word), strings.ToUpper(word)} {
		if found, err := listNames(ctx, store, prefix+spelt, ""); found != nil || err != nil {
			return []string{spelt}, err
		}
	}
	after := ""
	for range listingsMax {
		names, err := listNames(ctx, store, prefix, after)
		for _, name := range names {
			after = ThroughSeparator(name, len(prefix))
			words = append(words, after[len(prefix):])
		}
		if err != nil || len(names) < listedAtOnce {
			return words, err
		}
		if last, size := utf8.DecodeLastRuneInString(after); IsSeparator(last) { // skips the other streams with this word
			after = after[:len(after)-size] + string(last+1)
		}
	}
	return words, nil
}

func listNames(ctx context.Context, store spelling.StreamLister, prefix, after string) (names []string, _ error) {
	for s, err := range store.Streams(ctx, firn.StreamQuery{Prefix: prefix, After: after, Limit: listedAtOnce}) {
		if err != nil {
			return nil, err
		}
		names = append(names, s.Name)
	}
	return names, nil
}
