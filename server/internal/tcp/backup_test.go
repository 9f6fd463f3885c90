//go:build integration

package tcp_test

import (
	"bytes"
	"errors"
	"io"
	"math/rand/v2"
	"testing"
	"testing/synctest"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/server/internal/tcp"
	"github.com/firndb/firn/server/internal/tcp/tcptest"
)

// TestBackup: an image comes as it is sent, however small the client's window,
// and may be left unread.
func TestBackup(t *testing.T) {
	b := tcptest.New(firn.Memory())
	image := make([]byte, 3<<20+17)
	rand.NewChaCha8([32]byte{7}).Read(image)
	b.Image = image
	door := tcptest.Serve(t, b, tcp.Options{})
	for _, window := range []int{64 << 10, 4 << 20} {
		db, err := client.Dial(t.Context(), door.Addr().String(), client.Options{WindowBytes: window})
		if err != nil {
			t.Fatal(err)
		}
		defer db.Close()
		err = db.Backup(t.Context(), "", client.BackupOptions{}, func(from client.Node, bytes_ uint64, r io.Reader) error {
			got, err := io.ReadAll(r)
			if err != nil || !bytes.Equal(got, image) || bytes_ != uint64(len(image)) || from.ID != "n1" {
				t.Errorf("window %d: %d bytes of %d came from %+v (%v)", window, len(got), len(image), from, err)
			}
			return nil
		})
		if err != nil {
			t.Error(err)
		}
		unread := errors.New("not wanted")
		err = db.Backup(t.Context(), "", client.BackupOptions{}, func(_ client.Node, _ uint64, r io.Reader) error {
			if _, err := r.Read(make([]byte, 10)); err != nil {
				t.Error(err)
			}
			return unread
		})
		if err != unread {
			t.Errorf("left unread: %v", err)
		}
		if _, _, err := db.Head(t.Context(), firn.Consistency{}); err != nil {
			t.Errorf("the connection, after a backup that was left unread: %v", err)
		}
	}
	b.Image = nil
	db, err := client.Dial(t.Context(), door.Addr().String(), client.Options{Timeout: 5 * time.Second})
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	err = db.Backup(t.Context(), "", client.BackupOptions{}, func(client.Node, uint64, io.Reader) error { return nil })
	if !errors.Is(err, firn.ErrUnsupported) {
		t.Errorf("a node without an image: %v", err)
	}
}

// TestBackupWhileNothingArrives: a node reads for a minute files that the client
// has, which is longer than the client's timeout. It reports that, and the client
// passes it on.
func TestBackupWhileNothingArrives(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := tcptest.New(firn.Memory())
		b.Image = []byte("an image")
		b.OnBackup = func(read func(uint64)) {
			for i := range uint64(60) {
				time.Sleep(time.Second)
				read(i)
			}
		}
		network := newPipes()
		door, err := tcp.Serve(network, b, tcp.Options{})
		if err != nil {
			t.Fatal(err)
		}
		defer door.Close(t.Context())
		db, err := client.Dial(t.Context(), "n1:7400", client.Options{Dial: network.dial, Timeout: 5 * time.Second})
		if err != nil {
			t.Fatal(err)
		}
		defer db.Close()
		var reports []uint64
		o := client.BackupOptions{Progress: func(bytes uint64) { reports = append(reports, bytes) }}
		err = db.Backup(t.Context(), "", o, func(_ client.Node, _ uint64, r io.Reader) error {
			got, err := io.ReadAll(r)
			if string(got) != "an image" {
				t.Errorf("%q came", got)
			}
			return err
		})
		if err != nil || len(reports) != 60 || reports[59] != 59 {
			t.Errorf("%d reports, %v; want 60", len(reports), err)
		}
	})
}
