package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/text/unicode/norm"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/spelling"
)

// lookupTimeout limits the search for names to suggest or complete. Tests on a busy machine raise it.
var lookupTimeout = 2 * time.Second

// suggestFor prints the names that were probably meant in a query without results.
func (s *session) suggestFor(q *firn.Query) {
	s.patience.Rest()
	ctx, cancel := context.WithTimeout(s.ctx, lookupTimeout)
	defer cancel()
	suggest := func(noun, name, meant string) {
		if meant != "" {
			_, _ = fmt.Fprintf(s.err, "firn: nothing found for the %s %q; did you mean %q?\n", noun, name, meant)
		}
	}
	stored := s.suggester()
	suggest("stream", q.Stream, stored.Stream(ctx, q.Stream))
	suggest("category", q.Category, stored.Category(ctx, q.Category))
	for _, prefix := range q.StreamPrefixes {
		suggest("prefix", prefix, stored.Prefix(ctx, prefix))
	}
	types, tags := slices.Clone(q.Types), []string(nil)
	for _, item := range q.Match {
		types, tags = append(types, item.Types...), append(tags, item.Tags...)
	}
	for _, typ := range firstDistinct(types) {
		suggest("type", typ, stored.Type(ctx, cmp.Or(q.Category, firn.Category(q.Stream)), typ))
	}
	for _, tag := range firstDistinct(tags) {
		suggest("tag", tag, stored.Tag(ctx, tag))
	}
}

func (s *session) suggester() spelling.Suggester {
	return spelling.Suggester{Store: s.db, Thorough: s.terminalErr || s.forAssistant}
}

// firstDistinct returns as many names as a person would type.
func firstDistinct(names []string) []string {
	const most = 5
	names = slices.Compact(slices.Sorted(slices.Values(names)))
	return names[:min(len(names), most)]
}

// withSuggestion adds the name that was probably meant to an error about one that does not exist.
func (s *session) withSuggestion(cmd *cobra.Command, err error) error {
	if !errors.Is(err, firn.ErrNotFound) {
		return err
	}
	ctx, cancel := context.WithTimeout(s.ctx, lookupTimeout)
	defer cancel()
	hint := ""
	if missing, ok := errors.AsType[*firn.Error](err); ok && missing.Stream != "" {
		hint = s.streamHint(ctx, missing.Stream)
	} else if list, name := argumentNames(cmd), cmd.Flags().Arg(0); list != nil && placeholder(cmd) != "STREAM" {
		if names := list(ctx, s.db, nameSearch{}); !slices.Contains(names, name) && strings.Contains(err.Error(), name) {
			hint = didYouMean(spelling.Nearest(name, names))
		}
	}
	if hint == "" {
		return err
	}
	return &suggestionError{err, hint}
}

// suggestionError has a suggestion in the place of an error's general advice.
type suggestionError struct {
	err        error
	suggestion string
}

func (e *suggestionError) Unwrap() error { return e.err }

func (e *suggestionError) Error() string {
	message := e.err.Error()
	// A semicolon before a quote may be part of the name.
	if i := strings.LastIndex(message, "; "); i > strings.LastIndexByte(message, '"') {
		message = message[:i]
	}
	return message + "; " + e.suggestion
}

func didYouMean(name string) string {
	if name == "" {
		return ""
	}
	return fmt.Sprintf("did you mean %q?", name)
}

func (s *session) streamHint(ctx context.Context, missing string) string {
	// é can be one character or two (files from macOS), and both look the same.
	for _, form := range []norm.Form{norm.NFC, norm.NFD} {
		if name := form.String(missing); name != missing && slices.Contains(spelling.Streams(ctx, s.db, name), name) {
			quoted := strings.ReplaceAll(strings.Trim(strconv.QuoteToASCII(name), `"`), "'", `\'`)
			return fmt.Sprintf("a name that looks the same exists, with differently encoded accents: in bash $'%s'", quoted)
		}
	}
	if firn.CheckCategory(missing) == nil {
		if streams := spelling.Streams(ctx, s.db, missing+"-"); len(streams) > 0 {
			return fmt.Sprintf("that is a category, with streams such as %q", streams[0])
		}
	}
	return didYouMean(s.suggester().Stream(ctx, missing))
}
