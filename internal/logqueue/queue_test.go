package logqueue

import (
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// pipe takes nothing until open is closed, and then each write after a delay.
type pipe struct {
	open  chan struct{}
	delay time.Duration

	mu   sync.Mutex
	text strings.Builder
}

func (p *pipe) Write(b []byte) (int, error) {
	<-p.open
	time.Sleep(p.delay)
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.text.Write(b)
}

func (p *pipe) lines() []string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return strings.Split(strings.TrimSpace(p.text.String()), "\n")
}

func newLog(delay time.Duration) (*slog.Logger, *Queue, *pipe) {
	p := &pipe{open: make(chan struct{}), delay: delay}
	log, q := Logger(slog.New(slog.NewTextHandler(p, nil)))
	return log, q, p
}

func TestLineIsWrittenOnReturn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log, q, p := newLog(time.Millisecond)
		close(p.open)
		again, same := Logger(log.With("node", "n1"))
		again.Info("first")
		fmt.Fprintln(q.Writer(p), "second")
		if got := p.lines(); same != q || len(got) != 2 || !strings.HasSuffix(got[0], "msg=first node=n1") || got[1] != "second" {
			t.Errorf("%q", got)
		}
	})
}

func TestBlockedLog(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const lines = 20_000
		log, q, p := newLog(0)
		began := time.Now()
		for i := range lines {
			log.Info("line", "number", i, "text", strings.Repeat("x", 500))
		}
		if took := time.Since(began); took > waitBudget || q.bytes > queuedBytesMax {
			t.Errorf("logging took %v, and %d bytes are queued", took, q.bytes)
		}
		if q.Flush(); time.Since(began) > 2*flushPatience {
			t.Errorf("Flush gave up after %v", time.Since(began))
		}
		close(p.open)
		synctest.Wait()
		got, dropped := p.lines(), int(q.Dropped())
		if dropped == 0 || len(got)-1+dropped != lines || !strings.HasSuffix(got[1], fmt.Sprint(" lines=", dropped)) {
			t.Errorf("%d lines were dropped and %d written; the second is %q", dropped, len(got), got[1])
		}
		if last := got[len(got)-1]; !strings.Contains(last, fmt.Sprint("number=", lines-1)) {
			t.Errorf("the last line is %.100q", last)
		}
	})
}

func TestSlowLogGetsTheLastLines(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log, q, p := newLog(20 * time.Millisecond)
		close(p.open)
		began := time.Now()
		for range 1000 {
			log.Info("line")
		}
		log.Error("fatal")
		if took := time.Since(began); took > waitBudget {
			t.Errorf("logging took %v", took)
		}
		q.Flush()
		if got := p.lines(); time.Since(began) > 2*flushPatience || !strings.HasSuffix(got[len(got)-1], "msg=fatal") {
			t.Errorf("after %v the last line is %q", time.Since(began), got[len(got)-1])
		}
	})
}
