package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"sync"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/cmd/firn/internal/escape"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/internal/connect/webhook"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/internal/encoding/jsonline"
	"github.com/firndb/firn/internal/encoding/textfile"
	"github.com/firndb/firn/server"
)

// functionConsumer returns what passes the group's events to a command, a webhook or
// standard output until its context ends.
func (s *session) functionConsumer(o *consumeOptions, errs *shared, log *slog.Logger) (func(context.Context) error, error) {
	handle, err := s.consumer(o, errs)
	if err != nil {
		return nil, err
	}
	tell := func(pause time.Duration) {
		fmt.Fprintf(errs, "firn: the webhook is not accepting events; retrying one in %v, without counting an attempt\n", pause.Round(time.Millisecond))
	}
	return func(ctx context.Context) error {
		return webhook.Handle(ctx, s.db, o.group, client.HandleOptions{Parallel: o.parallel, Batch: cmp.Or(o.batch, 1), Logger: log}, tell, handle)
	}, nil
}

// consumer returns what handles a delivery.
func (s *session) consumer(o *consumeOptions, errs *shared) (func(context.Context, firn.Delivery) error, error) {
	switch {
	case o.exec != "":
		x := &webhook.Exec{Group: o.group, Command: o.exec, Env: s.targetVariables(), Stdout: s.out, Stderr: errs}
		if s.terminalOut {
			x.Stdout = escape.Controls(s.out)
		}
		return telling(errs, x.Handle), nil
	case o.post != "":
		secrets, err := s.secrets(o)
		if err != nil {
			return nil, err
		}
		header, err := s.headers(o)
		if err != nil {
			return nil, err
		}
		p := &webhook.Post{
			Group: o.group, URL: o.post, Binary: o.binary, Timeout: s.timeout, Secrets: secrets, Header: header,
			Agent: "firn/" + server.Version(), Client: webhook.NewClient(o.parallel),
		}
		return telling(errs, p.Handle), nil
	}
	var mu sync.Mutex
	return func(_ context.Context, d firn.Delivery) error {
		mu.Lock()
		defer mu.Unlock()
		err := printDelivery(s.print, &d)
		if err == nil {
			err = s.print.Flush()
		}
		if err != nil {
			return client.Stop(err)
		}
		return nil
	}, nil
}

func (s *session) secrets(o *consumeOptions) ([]webhook.Secret, error) {
	text, err := s.private(secretVariable, "--secret-file", o.secretFile)
	if err != nil {
		return nil, err
	}
	secrets, err := webhook.ParseSecrets(text)
	if err == nil && o.secretFile != "" && len(secrets) == 0 {
		err = usage("--secret-file %s has no secret in it", o.secretFile)
	}
	return secrets, err
}

func (s *session) headers(o *consumeOptions) (http.Header, error) {
	text, err := s.private(headersVariable, "--header-file", o.headerFile)
	if err != nil {
		return nil, err
	}
	return webhook.ParseHeaders(text)
}

// private returns what nobody else may read: the text of a file if one is given,
// else that of an environment variable.
func (s *session) private(variable, flag, file string) (string, error) {
	if file == "" {
		return s.env(variable), nil
	}
	text, err := textfile.Read(file)
	if err != nil {
		return "", usage("%s: %v", flag, err)
	}
	s.warnIfPublic(file)
	return string(text), nil
}

// telling says on standard error what a function did not take.
func telling(errs *shared, handle func(context.Context, firn.Delivery) error) func(context.Context, firn.Delivery) error {
	return func(ctx context.Context, d firn.Delivery) error {
		err := handle(ctx, d)
		if err != nil {
			fmt.Fprintln(errs, escape.Line(fmt.Sprintf("firn: %s revision %d (position %d), attempt %d: %v", d.Event.Stream, d.Event.Revision, d.Event.Position, d.Attempt, err)))
		}
		return err
	}
}

// printDelivery prints an event with what a consumer knows beside it.
func printDelivery(p *output.Printer, d *firn.Delivery) error {
	if p.Format != "json" {
		p.Follows = true
		return p.As(output.Events).Event(&d.Event)
	}
	var o jsonline.Object
	jsonapi.AddEvent(&o, &d.Event)
	o.Uint("attempt", uint64(d.Attempt))
	o.Bool("replay", d.Replay)
	return p.Line(o.Bytes())
}

// shared is a writer for many goroutines.
type shared struct {
	mu sync.Mutex
	w  io.Writer
}

func (s *shared) Write(b []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.w.Write(b)
}
