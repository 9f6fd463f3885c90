package client

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"github.com/firndb/firn"
)

// heldStore appends nothing before its channel is closed.
type heldStore struct {
	firn.Store
	released chan struct{}
}

func (s heldStore) Append(ctx context.Context, writes ...firn.Write) (firn.Appended, error) {
	<-s.released
	return s.Store.Append(ctx, writes...)
}

func TestProducerCopiesItsDrafts(t *testing.T) {
	store := heldStore{firn.Memory(), make(chan struct{})}
	p := NewProducer(store, ProducerOptions{})
	reused := firn.Draft{Type: "T", Data: make([]byte, 1), Metadata: make([]byte, 1), Tags: make([]string, 1)}
	for _, digit := range []byte("0123") {
		reused.Data[0], reused.Metadata[0], reused.Tags[0] = digit, digit, string(digit)
		if _, err := p.Append(t.Context(), "box-1", reused); err != nil {
			t.Fatal(err)
		}
	}
	close(store.released)
	if err := p.Close(t.Context()); err != nil {
		t.Fatal(err)
	}
	got := ""
	for e, err := range store.Read(t.Context(), firn.Query{Stream: "box-1"}) {
		if err != nil {
			t.Fatal(err)
		}
		got += fmt.Sprintf("%s%s%s ", e.Data, e.Metadata, e.Tags[0])
	}
	if want := "000 111 222 333 "; got != want {
		t.Errorf("stored %q, want %q", got, want)
	}
}

func TestAddressesHaveNoOptions(t *testing.T) {
	for _, addresses := range []string{"a:7400?timeout=3s", "a:7400,b:7400#x", "user@a:7400"} {
		if _, err := parseAddresses(addresses); !errors.Is(err, firn.ErrInvalid) {
			t.Errorf("%s: got %v", addresses, err)
		}
	}
	if _, err := parseAddresses("a:7400, [fe80::1%eth0]:7400"); err != nil {
		t.Error(err)
	}
}
