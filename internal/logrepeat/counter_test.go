package logrepeat

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// recorded has the lines of a log, without their level and times.
type recorded struct {
	mu    sync.Mutex
	lines []string
}

func (r *recorded) Write(b []byte) (int, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.lines = append(r.lines, strings.TrimSpace(string(b)))
	return len(b), nil
}

// take returns the new lines.
func (r *recorded) take() (lines []string) {
	synctest.Wait()
	r.mu.Lock()
	defer r.mu.Unlock()
	lines, r.lines = r.lines, nil
	return lines
}

func (r *recorded) expect(t *testing.T, want ...string) {
	t.Helper()
	if got := r.take(); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func withLog(t *testing.T, test func(*testing.T, *slog.Logger, *Counter, *recorded)) {
	synctest.Test(t, func(t *testing.T) {
		out := new(recorded)
		log, counter := Logger(slog.New(slog.NewTextHandler(out, &slog.HandlerOptions{ReplaceAttr: func(_ []string, a slog.Attr) slog.Attr {
			if a.Key == slog.LevelKey || a.Value.Kind() == slog.KindTime {
				return slog.Attr{}
			}
			return a
		}})))
		defer counter.Close()
		test(t, log, counter, out)
	})
}

func TestCountIsWrittenWhenRepeatsEnd(t *testing.T) {
	withLog(t, func(t *testing.T, log *slog.Logger, _ *Counter, out *recorded) {
		for range 5 {
			log.Warn("a")
		}
		out.expect(t, "msg=a")
		time.Sleep(periodMin)
		out.expect(t, "msg=a repeated=4")
		log.Warn("a")
		time.Sleep(periodMin)
		out.expect(t)
		time.Sleep(time.Hour)
		out.expect(t, "msg=a repeated=1")
		log.Warn("a")
		out.expect(t, "msg=a")
	})
}

func TestCountIsWrittenAtClose(t *testing.T) {
	withLog(t, func(t *testing.T, log *slog.Logger, counter *Counter, out *recorded) {
		for range 3 {
			log.With("node", "n1").Error("a")
		}
		counter.Close()
		log.Error("b")
		log.Error("b")
		out.expect(t, "msg=a node=n1", "msg=a node=n1 repeated=2", "msg=b", "msg=b")
	})
}

func TestWhatIsARepeat(t *testing.T) {
	address := func(host, port int) net.Addr { return &net.TCPAddr{IP: net.IPv4(10, 0, 0, byte(host)), Port: port} }
	about, uncounted := About(context.Background(), "n2"), Uncounted(context.Background())
	for name, c := range map[string]struct {
		log    func(log *slog.Logger, i int)
		repeat bool
	}{
		"client port":    {func(l *slog.Logger, i int) { l.Warn("a", "from", address(1, i)) }, true},
		"port in error":  {func(l *slog.Logger, i int) { l.Warn("a", "error", fmt.Sprintf("read tcp [::1]:1->[::1]:%d: reset", i)) }, true},
		"duration":       {func(l *slog.Logger, i int) { l.Warn("a", "since", time.Duration(i)) }, true},
		"library":        {func(l *slog.Logger, i int) { l.InfoContext(about, "a", "attempt", i) }, true},
		"library error":  {func(l *slog.Logger, i int) { l.WarnContext(about, "a", "error", i) }, false},
		"client host":    {func(l *slog.Logger, i int) { l.Warn("a", "from", address(i, 1)) }, false},
		"dialled port":   {func(l *slog.Logger, i int) { l.Warn("a", "error", fmt.Sprintf("dial tcp [::1]:%d: refused", i)) }, false},
		"number":         {func(l *slog.Logger, i int) { l.Warn("a", "layer", i) }, false},
		"logger's value": {func(l *slog.Logger, i int) { l.With("view", i).Warn("a") }, false},
		"info":           {func(l *slog.Logger, _ int) { l.Info("a") }, false},
		"uncounted":      {func(l *slog.Logger, _ int) { l.WarnContext(uncounted, "a") }, false},
	} {
		withLog(t, func(t *testing.T, log *slog.Logger, _ *Counter, out *recorded) {
			c.log(log, 1)
			c.log(log, 2)
			if got := out.take(); (len(got) == 1) != c.repeat {
				t.Errorf("%s: %q", name, got)
			}
		})
	}
}

func TestManyLinesLoseNoCount(t *testing.T) {
	withLog(t, func(t *testing.T, log *slog.Logger, counter *Counter, out *recorded) {
		const lines = 3 * linesMax
		for i := range lines {
			log.Warn("steady")
			log.Warn("a", "i", i)
			log.Warn("a", "i", i)
		}
		if kept := len(counter.lines); kept > linesMax {
			t.Errorf("%d lines are kept", kept)
		}
		counter.Close()
		got := out.take()
		if len(got) != 2*lines+2 || !slices.Contains(got, fmt.Sprintf("msg=steady repeated=%d", lines-1)) {
			t.Errorf("%d lines, ending with %q", len(got), got[len(got)-3:])
		}
	})
}
