package bucket

import (
	"context"
	"errors"
	"io"
)

// contextReader fails once its context has ended.
type contextReader struct {
	ctx  context.Context
	from io.Reader
}

func (r *contextReader) Read(p []byte) (int, error) {
	if err := r.ctx.Err(); err != nil {
		return 0, err
	}
	return r.from.Read(p)
}

// objectReader is what Get returns. It turns every error but the end into a *firn.Error.
type objectReader struct {
	from io.Reader
	io.Closer
	explain func(error) error
}

func (r *objectReader) Read(p []byte) (int, error) {
	n, err := r.from.Read(p)
	if err != nil && err != io.EOF { //nolint:errorlint // an error that wraps io.EOF is not the end
		err = r.explain(err)
	}
	return n, err
}

// sourceReader remembers why reading failed, so that a lost connection is not taken for damage.
type sourceReader struct {
	from io.Reader
	err  error
}

func (r *sourceReader) Read(p []byte) (int, error) {
	n, err := r.from.Read(p)
	if err != nil && !errors.Is(err, io.EOF) {
		r.err = err
	}
	return n, err
}
