package sqlfunc

import (
	"errors"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn/server/internal/views/words"
)

// matchesWords is matches(text, …, words). It is NULL if the words are, or all texts.
func matchesWords(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	last := len(args) - 1
	if last < 1 {
		ctx.ResultError(errors.New("matches takes one or more texts and then the words, as in matches(name, ?)"))
		return
	}
	if args[last].Type() == sqlite3.NULL {
		return
	}
	if s.BeforeMatch != nil {
		if err := s.BeforeMatch(); err != nil {
			ctx.ResultError(err)
			return
		}
	}
	query, known := ctx.GetAuxData(last).(*words.Query)
	if !known {
		query = words.NewQuery(args[last].RawText())
		ctx.SetAuxData(last, query)
	}
	query.Begin()
	hasText := false
	for _, arg := range args[:last] {
		if text := arg.RawText(); text != nil {
			query.Add(text)
			hasText = true
		}
	}
	if hasText {
		ctx.ResultBool(query.Matched())
	}
}
