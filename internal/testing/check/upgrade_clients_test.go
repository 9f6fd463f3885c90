//go:build integration && released

package check_test

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server/servertest"
)

// TestReleaseIsUpgradedUnderClients has the four clients of the release, and those of these sources,
// work from before a rolling upgrade until after the switch of the cluster version.
//
// The programs are in testdata/programs, and .ci/client-programs builds them. Each gets a NAME, runs
// until it is killed, and leaves all retries to its client. It prints lines of a word and a position:
//
//	appended   {"n":0}, {"n":1} and so on to NAME-appended, each with an expected revision
//	decided    the same to NAME-decided, where n is the number of events that the decision has loaded
//	followed   each event of the category NAME
//	handled    each delivery of the group NAME, which follows NAME-appended
func TestReleaseIsUpgradedUnderClients(t *testing.T) {
	built := os.Getenv("FIRN_CLIENT_PROGRAMS")
	if built == "" {
		t.Fatal("FIRN_CLIENT_PROGRAMS is not set; run .ci/promises")
	}
	release := filepath.Join(testenv.Released(t), "firn")
	servertest.Binary(t)
	p := servertest.SpawnRelease(t, release, 3)
	ctx, db := t.Context(), p.DialWith(client.Options{Timeout: 3 * time.Minute})
	var programs []*clientProgram
	for _, sources := range []string{"released", "current"} {
		for _, language := range []string{"go", "python", "typescript", "java"} {
			name := sources + "_" + language
			// A delivery that is lost with its node returns after the lease, and must not be parked.
			group := firn.Group{Name: name, Stream: name + "-appended", Lease: 3 * time.Second, RetryMax: time.Second, MaxAttempts: 100}
			if _, err := db.CreateGroup(ctx, group); err != nil {
				t.Fatal(err)
			}
			programs = append(programs, startClientProgram(t, filepath.Join(built, sources, language), name, p))
		}
	}

	awaitProgress(ctx, t, db, programs, "before the upgrade")
	for _, node := range dice(testenv.Seed(t), 1).Perm(3) {
		p.Stop(node)
		p.Use("")
		runAgain(ctx, t, p, node)
		awaitProgress(ctx, t, db, programs, fmt.Sprintf("after the upgrade of n%d", node+1))
	}
	awaitNewestVersion(ctx, t, db)
	awaitProgress(ctx, t, db, programs, "at the newest cluster version")
	leader := p.Leader(ctx, db)
	p.Kill(leader)
	runAgain(ctx, t, p, leader)
	awaitProgress(ctx, t, db, programs, "after a crash of the leader")

	for _, program := range programs {
		program.kill()
	}
	var log []firn.Event
	for e, err := range db.Read(ctx, firn.Query{All: true}) {
		if err != nil {
			t.Fatal(err)
		}
		log = append(log, e)
	}
	for _, program := range programs {
		program.check(t, log)
	}
}

type clientProgram struct {
	name           string
	output, errors servertest.Log
	stop           context.CancelFunc
	exited         chan struct{}
}

func startClientProgram(t *testing.T, path, name string, p *servertest.Processes) *clientProgram {
	ctx, stop := context.WithCancel(t.Context())
	c := &clientProgram{name: name, stop: stop, exited: make(chan struct{})}
	cmd := exec.CommandContext(ctx, path, name)
	cmd.Env = append(os.Environ(), "FIRN_ADDR="+p.Addresses,
		fmt.Sprintf("FIRN_URL=http://%s,http://%s,http://%s", p.HTTP(0), p.HTTP(1), p.HTTP(2)))
	cmd.Stdout, cmd.Stderr = &c.output, &c.errors
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	go func() {
		defer close(c.exited)
		_ = cmd.Wait() // it never ends well
	}()
	t.Cleanup(func() {
		c.kill()
		if said := c.errors.String(); t.Failed() && said != "" {
			t.Logf("%s said:\n%s", name, said)
		}
	})
	return c
}

func (c *clientProgram) kill() {
	c.stop()
	<-c.exited
}

// printed returns the positions that the program has printed with a word.
func (c *clientProgram) printed(word string) (positions []firn.Position) {
	for line := range strings.Lines(c.output.String()) {
		if !strings.HasPrefix(line, word) {
			continue
		}
		var position uint64
		if _, err := fmt.Sscanf(line, word+" %d", &position); err == nil && strings.HasSuffix(line, "\n") {
			positions = append(positions, firn.Position(position))
		}
	}
	return positions
}

// awaitProgress returns once every program has printed each word for an event that is not yet stored.
func awaitProgress(ctx context.Context, t *testing.T, db *client.Client, programs []*clientProgram, when string) {
	t.Helper()
	head, _, err := db.Head(ctx, firn.Consistency{})
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range programs {
		for _, word := range []string{"appended", "decided", "followed", "handled"} {
			testenv.Await(t, fmt.Sprintf("%s has %s an event %s", c.name, word, when), func() bool {
				select {
				case <-c.exited:
					t.Fatalf("%s has ended %s", c.name, when)
				default:
				}
				return slices.ContainsFunc(c.printed(word), func(at firn.Position) bool { return at > head })
			})
		}
	}
}

// check holds what the killed program has printed against the log.
func (c *clientProgram) check(t *testing.T, log []firn.Event) {
	stored := map[string][]firn.Position{} // by the stream's name without the category
	var all []firn.Position
	for _, e := range log {
		word, isOwn := strings.CutPrefix(e.Stream, c.name+"-")
		if !isOwn {
			continue
		}
		if want := fmt.Sprintf(`{"n":%d}`, len(stored[word])); string(e.Data) != want {
			t.Errorf("%s has %s at position %d, want %s", e.Stream, e.Data, e.Position, want)
		}
		stored[word], all = append(stored[word], e.Position), append(all, e.Position)
	}
	for _, word := range []string{"appended", "decided"} {
		// The kill may have cut off one acknowledgement.
		if got := c.printed(word); !isPrefix(got, stored[word]) || len(stored[word]) > len(got)+1 {
			t.Errorf("%s has %s\n%v\nbut the log has\n%v", c.name, word, got, stored[word])
		}
	}
	if got := c.printed("followed"); !isPrefix(got, all) {
		t.Errorf("%s has followed\n%v\nbut the log has\n%v", c.name, got, all)
	}
	// A group may deliver an event again.
	if got := slices.Compact(slices.Sorted(slices.Values(c.printed("handled")))); !isPrefix(got, stored["appended"]) {
		t.Errorf("%s has handled\n%v\nbut the log has\n%v", c.name, got, stored["appended"])
	}
}

func isPrefix(some, all []firn.Position) bool {
	return len(some) <= len(all) && slices.Equal(some, all[:len(some)])
}
