package tracing

import (
	"context"
	"slices"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/trace"
	"go.opentelemetry.io/otel/trace/noop"

	"github.com/firndb/firn"
)

// Options configure package tracing. Zero means the default.
type Options struct {
	Tracer trace.Tracer // default: no spans, but events still carry the trace of the context
}

func (o *Options) setDefaults() {
	if o.Tracer == nil {
		o.Tracer = noop.NewTracerProvider().Tracer("")
	}
}

// Traced is a store that can be wrapped, such as the client, an embedded node, or
// firn.Memory().(tracing.Traced).
type Traced interface {
	firn.Store
	firn.Snapshots
}

// Store creates spans for the appends and loads of a store. All other calls go
// directly to that store.
type Store struct {
	Traced
	o Options
}

var _ Traced = (*Store)(nil)

// Wrap returns a store that creates spans.
func Wrap(store Traced, o Options) *Store {
	o.setDefaults()
	return &Store{store, o}
}

// Append appends in a span. The events carry its trace.
func (s *Store) Append(ctx context.Context, writes ...firn.Write) (firn.Appended, error) {
	events := 0
	for i := range writes {
		events += len(writes[i].Drafts)
	}
	attributes := []attribute.KeyValue{attribute.Int("firn.events", events)}
	if i := slices.IndexFunc(writes, func(w firn.Write) bool { return w.Stream != "" }); i >= 0 {
		attributes = append(attributes, attribute.String("firn.stream", writes[i].Stream))
	}
	ctx, span := s.o.Tracer.Start(ctx, "firn append", trace.WithSpanKind(trace.SpanKindProducer), trace.WithAttributes(attributes...))
	traced := make([]firn.Write, len(writes))
	for i, w := range writes {
		traced[i] = w
		traced[i].Drafts = slices.Clone(w.Drafts)
		for j, d := range w.Drafts {
			d.Metadata = inject(ctx, d.Metadata)
			traced[i].Drafts[j] = d
		}
	}
	done, err := s.Traced.Append(ctx, traced...)
	if s.asStored(ctx, writes, traced, err) {
		done, err = s.Traced.Append(ctx, traced...)
	}
	if err == nil {
		span.SetAttributes(attribute.Int64("firn.position", int64(done.Position)), attribute.Bool("firn.repeated", done.Repeated))
	}
	finish(span, err)
	return done, err
}

// Load loads in a span, which ends after the last event.
func (s *Store) Load(ctx context.Context, q firn.LoadQuery) (firn.Loaded, error) {
	ctx, span := s.o.Tracer.Start(ctx, "firn load", trace.WithSpanKind(trace.SpanKindClient), trace.WithAttributes(attribute.String("firn.stream", q.Stream)))
	loaded, err := s.Traced.Load(ctx, q)
	if err != nil {
		finish(span, err)
		return loaded, err
	}
	if loaded.Snapshot != nil {
		span.SetAttributes(attribute.Int64("firn.snapshot", int64(loaded.Snapshot.Revision)))
	}
	events := loaded.Events
	loaded.Events = func(yield func(firn.Event, error) bool) {
		n, failed := 0, error(nil)
		defer func() {
			span.SetAttributes(attribute.Int("firn.events", n))
			finish(span, failed)
		}()
		for e, err := range events {
			if failed = err; err == nil {
				n++
			}
			if !yield(e, err) {
				return
			}
		}
	}
	return loaded, nil
}

// State returns a stream's state in a span, if the wrapped store computes states; see [firn.History].
func (s *Store) State(ctx context.Context, q firn.StateQuery) (firn.StreamState, error) {
	history, ok := s.Traced.(firn.History)
	if !ok {
		return firn.StreamState{}, firn.Errorf(firn.ErrUnsupported, "the wrapped store cannot compute states; wrap a client or an embedded node")
	}
	ctx, span := s.o.Tracer.Start(ctx, "firn state", trace.WithSpanKind(trace.SpanKindClient), trace.WithAttributes(attribute.String("firn.stream", q.Stream)))
	state, err := history.State(ctx, q)
	finish(span, err)
	return state, err
}

// finish ends a span with its result.
func finish(span trace.Span, err error) {
	if err != nil {
		span.RecordError(err)
		span.SetStatus(codes.Error, err.Error())
	}
	span.End()
}
