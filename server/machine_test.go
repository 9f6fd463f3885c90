//go:build integration

package server

import (
	"crypto/rand"
	"io"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/enginetest"
)

// sendingMachine returns a store of 20 layers, and a function that restarts it.
func sendingMachine(t *testing.T) (m *machine, restart func() *machine) {
	s := enginetest.Open(t, enginetest.Options{Settings: engine.Settings{LayerEvents: 1}})
	for range 20 {
		data := make([]byte, 20<<10)
		rand.Read(data)
		if _, err := s.Append(t.Context(), firn.To("s-1", firn.Any, firn.Draft{Type: "T", ContentType: "application/octet-stream", Data: data})); err != nil {
			t.Fatal(err)
		}
	}
	restart = func() *machine {
		s.Restart()
		return &machine{Engine: s.Engine(), fs: s.FS(), engine: enginetest.Dir, outbox: outboxDir}
	}
	return restart(), restart
}

func receivingMachine(t *testing.T, fs vfs.FS) *machine {
	e, err := engine.Open(engineDir, engine.Options{FS: fs, CacheBytes: 1 << 20})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { e.Close() })
	return &machine{Engine: e, fs: fs, engine: engineDir}
}

// imageTransfer is one attempt to send an image.
type imageTransfer struct {
	from, to    *machine
	damaged     bool
	interrupted bool   // in the middle
	answered    func() // called between the answer and the image
}

// run returns how many percent of the image were not left out.
func (x imageTransfer) run(t *testing.T) (percent int64, err error) {
	t.Helper()
	image, err := x.from.Image(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer image.Data.Close()
	answer, err := x.to.answerOffer(image.Offer, x.damaged)
	if err != nil {
		t.Fatal(err)
	}
	size, err := image.Omit(answer)
	if err != nil {
		t.Fatal(err)
	}
	if x.answered != nil {
		x.answered()
	}
	in, _ := x.to.Receive("", image.Index, image.Term)
	if x.interrupted {
		_, err = io.CopyN(in, image.Data, size/2)
		in.Abort()
		return 100 * size / image.Size, err
	}
	if sent, err := io.Copy(in, image.Data); err == nil && sent != size {
		t.Errorf("an image of %d bytes was announced with %d", sent, size)
	}
	return 100 * size / image.Size, in.Finish()
}

func (x imageTransfer) mustSend(t *testing.T, leastPercent, mostPercent int64) {
	t.Helper()
	if percent, err := x.run(t); err != nil || percent < leastPercent || percent > mostPercent {
		t.Fatalf("%d %% of the image were to be sent (%v), want %d to %d", percent, err, leastPercent, mostPercent)
	}
}

func TestSecondImageLeavesOutWhatCameWithTheFirst(t *testing.T) {
	t.Parallel()
	from, restart := sendingMachine(t)
	to := receivingMachine(t, vfs.NewMem())
	restartBoth := func() {
		to.Close()
		from, to = restart(), receivingMachine(t, to.fs)
	}
	imageTransfer{from: from, to: to, interrupted: true}.mustSend(t, 100, 100)
	restartBoth()
	imageTransfer{from: from, to: to}.mustSend(t, 45, 60)
	restartBoth()
	imageTransfer{from: from, to: to}.mustSend(t, 0, 5)
	restartBoth()
	if report, err := to.Verify(t.Context(), nil); err != nil || len(report.Faults) > 0 || report.Events != 20 {
		t.Fatalf("verify: %+v, %v", report, err)
	}
	imageTransfer{from: from, to: to, interrupted: true}.mustSend(t, 0, 5)
	imageTransfer{from: from, to: to, damaged: true, interrupted: true}.mustSend(t, 100, 100)
	imageTransfer{from: from, to: to, damaged: true}.mustSend(t, 45, 60)
	restartBoth()
	if _, err := (imageTransfer{from: from, to: to, answered: func() { engine.DropKeptTables(to.fs, engineDir) }}).run(t); err == nil {
		t.Error("an image was accepted without the tables that it leaves out")
	}
	imageTransfer{from: from, to: to}.mustSend(t, 100, 100)
}

func TestKeptTablesAreRemoved(t *testing.T) {
	t.Parallel()
	from, _ := sendingMachine(t)
	for name, remove := range map[string]func(*machine) error{
		"a purge":               func(to *machine) error { return to.Purge(t.Context()) },
		"another node's offer":  func(to *machine) error { _, err := to.answerOffer(make([]byte, 8), false); return err },
		"an image that arrives": func(to *machine) error { _, err := imageTransfer{from: from, to: to}.run(t); return err },
	} {
		to := receivingMachine(t, vfs.NewMem())
		imageTransfer{from: from, to: to, interrupted: true}.mustSend(t, 100, 100)
		before, _ := to.fs.List("engine/kept")
		err := remove(to)
		if after, _ := to.fs.List("engine/kept"); err != nil || len(before) == 0 || len(after) > 0 {
			t.Errorf("%s leaves %d of %d tables (%v)", name, len(after), len(before), err)
		}
	}
}

func TestBackupAfterARestartReadsOnlyWhatIsNew(t *testing.T) {
	t.Parallel()
	m, restart := sendingMachine(t)
	take := func(m *machine, held map[[32]byte]int64) (files map[[32]byte]int64, read int) {
		image, err := m.image(t.Context(), engine.ImageOptions{Held: held, Read: func(n int) error { read += n; return nil }})
		if err != nil {
			t.Fatal(err)
		}
		defer image.Close()
		files = map[[32]byte]int64{}
		if _, err := engine.ReadImage(image, func(f *engine.ImageFile) (err error) {
			if !f.Held {
				_, err = io.Copy(io.Discard, f.Body)
			}
			files[f.Sum] = f.Bytes
			return err
		}); err != nil {
			t.Fatal(err)
		}
		return files, read
	}
	files, first := take(m, nil)
	if _, second := take(restart(), files); second > first/10 {
		t.Errorf("the first backup read %d bytes, the second %d", first, second)
	}
}
