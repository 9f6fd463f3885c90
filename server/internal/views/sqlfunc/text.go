package sqlfunc

import (
	"unicode/utf8"

	"github.com/ncruces/go-sqlite3"
)

// unlessNull makes a function return NULL if an argument is.
func unlessNull(f sqlite3.ScalarFunction) sqlite3.ScalarFunction {
	return func(ctx sqlite3.Context, args ...sqlite3.Value) {
		for _, arg := range args {
			if arg.Type() == sqlite3.NULL {
				return
			}
		}
		f(ctx, args...)
	}
}

func instr(ctx sqlite3.Context, args ...sqlite3.Value) {
	blobs := args[0].Type() == sqlite3.BLOB && args[1].Type() == sqlite3.BLOB
	text := args[0].Blob(nil)
	wanted := newPattern(args[1].RawBlob())
	i := wanted.indexIn(text)
	if i > 0 && !blobs {
		i = utf8.RuneCount(text[:i])
	}
	ctx.ResultInt(i + 1)
}

func replace(ctx sqlite3.Context, args ...sqlite3.Value) {
	text, old, with := args[0].RawText(), args[1].RawText(), args[2].RawText()
	switch {
	case text == nil || old == nil: // NULL
	case len(old) == 0:
		ctx.ResultText(string(text))
	case with == nil:
	default:
		unwanted := newPattern(old)
		result, fits := unwanted.replaceIn(text, with)
		if !fits {
			ctx.ResultError(sqlite3.TOOBIG)
			return
		}
		ctx.ResultText(string(result))
	}
}

func trim(cut func(string, func(rune) bool) string) sqlite3.ScalarFunction {
	return func(ctx sqlite3.Context, args ...sqlite3.Value) {
		unwanted := map[rune]bool{}
		for _, c := range args[1].Text() {
			unwanted[c] = true
		}
		ctx.ResultText(cut(args[0].Text(), func(c rune) bool { return unwanted[c] }))
	}
}
