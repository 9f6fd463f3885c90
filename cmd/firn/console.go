package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"golang.org/x/term"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/cmd/firn/internal/dirwatch"
	"github.com/firndb/firn/cmd/firn/internal/escape"
	"github.com/firndb/firn/cmd/firn/internal/local"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/cmd/firn/internal/patience"
	"github.com/firndb/firn/internal/connect/importer"
	"github.com/firndb/firn/internal/logqueue"
	"github.com/firndb/firn/internal/subshell"
)

// addrDefault is where firn up puts its three nodes.
const addrDefault = "127.0.0.1:7400,127.0.0.1:7401,127.0.0.1:7402"

// console is what a command line stands on: everything that a test replaces.
type console struct {
	in       io.Reader
	out, err io.Writer
	env      func(string) string
	environ  func() []string // nil: no variable is known to be unknown
	now      func() time.Time

	terminalIn, terminalOut, terminalErr bool
	width                                int // of the terminal that out is; 0: not known

	openTerminal func() (io.ReadCloser, error) // for answers, if in is no terminal; nil: there is none

	dial   func(ctx context.Context, addrs string) (store, error)
	early  earlyDial
	launch local.Launcher

	watcher *dirwatch.Watcher // of firn up --watch; else nil

	log *slog.Logger // takes the warnings and the last error of a node whose log is JSON; else nil

	errQueue *logqueue.Queue // of err while nodes run in this process; else nil

	clientWarnings *atomic.Pointer[[]string] // see warnOfNodes; nil: they are not kept

	clientName string // for the nodes; "": firn

	outage func(error) bool // of the client's options; nil: commands give up after --timeout

	// The command runs for firn mcp. Its client is read-only, and its JSON comes with the notes that people get.
	forAssistant bool

	// Set by the flags that every command has.
	connection
	output string
}

// connection says which cluster a command reaches, and as whom.
type connection struct {
	addr    string
	tls     client.Certificates
	timeout time.Duration
	tokens  tokenFlags

	contexts    contextChoice
	clusterID   clusterIDFlag
	timeoutFlag *pflag.Flag
}

func newConsole() *console {
	c := &console{
		in: os.Stdin, out: os.Stdout, err: os.Stderr,
		env: os.Getenv, environ: os.Environ, now: time.Now,
		terminalIn:  term.IsTerminal(int(os.Stdin.Fd())),
		terminalOut: term.IsTerminal(int(os.Stdout.Fd())),
		terminalErr: term.IsTerminal(int(os.Stderr.Fd())),
		launch:      local.InProcess{},
	}
	c.dial = c.dialCluster
	if c.terminalErr {
		c.openTerminal = func() (io.ReadCloser, error) { return os.Open(subshell.Terminal) }
	}
	if c.terminalOut {
		c.width, _, _ = term.GetSize(int(os.Stdout.Fd()))
	}
	return c
}

func (c *console) globalFlags(root *cobra.Command) {
	addr := addrDefault
	if set := c.env("FIRN_ADDR"); set != "" {
		addr = set
	}
	f := root.PersistentFlags()
	f.StringVar(&c.addr, "addr", addr, "comma-separated host:port addresses of the nodes to connect to (environment: FIRN_ADDR)")
	f.Lookup("addr").DefValue = addrDefault
	c.contexts.add(f)
	c.clusterID.add(f)
	c.tlsFlags(f)
	f.DurationVar(&c.timeout, "timeout", 10*time.Second, "time to wait before giving up; for long reads and writes, time to wait without progress")
	c.timeoutFlag = f.Lookup("timeout")
	f.StringVarP(&c.output, "output", "o", "", "output format: table, wide (all columns, uncut), json or text; also csv for firn sql, and parquet for firn sql and firn export (default: table on a terminal, otherwise json)")
	c.tokens.add(root)
}

// actorFlag adds the flag that says who causes what is appended.
func (c *console) actorFlag(f *pflag.FlagSet, actor *string) {
	f.StringVar(actor, "actor", c.env("FIRN_ACTOR"), "actor to record in the event metadata, unless the metadata already names one (environment: FIRN_ACTOR)")
	f.Lookup("actor").DefValue = ""
}

// timeoutMargin is the part of --timeout that is waited longer here, so that
// the client gives up first: it knows which node did not answer, and whether
// something may have been done.
const timeoutMargin = 10

// session is one command at work: the store it talks to and where it prints.
type session struct {
	*console
	ctx      context.Context
	db       store
	print    *output.Printer
	patience *patience.Timer

	askedPaused bool // see notePaused
}

func (c *console) newPrinter() (*output.Printer, error) {
	format := c.output
	switch format {
	case "":
		if format = "json"; c.terminalOut {
			format = "table"
		}
	case "wide":
		format = "table"
	case "table", "json", "text":
	default:
		return nil, usage("--output %q is not supported by this command; use table, wide, json or text", format)
	}
	p := output.New(c.out, format, c.terminalOut)
	p.Width, p.Colour = c.width, format == "table" && c.terminalOut && c.env("NO_COLOR") == ""
	p.Now = c.now
	if c.output == "wide" {
		p.Wide, p.Width = true, 0
	}
	return p, nil
}

// local runs a command that needs no store.
func (c *console) local(cmd *cobra.Command, run func(*session) error) error {
	if err := c.contexts.refuseUnused(cmd); err != nil {
		return err
	}
	print, err := c.newPrinter()
	if err != nil {
		return err
	}
	s := &session{console: c, ctx: cmd.Context(), print: print}
	if err := run(s); err != nil {
		print.Flush() // what was printed before the failure stays
		return err
	}
	if err := print.Flush(); err != nil {
		return err
	}
	if hint := print.Hint(); hint != "" && c.terminalErr {
		_, _ = fmt.Fprintln(c.err, hint)
	}
	return nil
}

// connected runs a command against the store at --addr.
func (c *console) connected(cmd *cobra.Command, run func(*session) error) error {
	if err := c.useContext(); err != nil {
		return err
	}
	return c.local(cmd, func(s *session) error {
		if c.timeout <= 0 {
			return usage("--timeout %s is not valid; use a positive duration, such as 10s", c.timeout)
		}
		s.patience = patience.New(s.ctx, c.timeout+c.timeout/timeoutMargin)
		defer s.patience.Stop()
		s.ctx = s.patience.Context()
		if c.outage != nil {
			s.patience.Rest() // the client asks outage when to give up
		}
		db, err := c.connect(s.ctx)
		if err != nil && c.outage != nil && s.ctx.Err() != nil {
			return patience.ErrInterrupted
		}
		if err != nil && c.contexts.inUse != "" {
			return fmt.Errorf("%s: %w", c.describeContext(), s.patience.Explain(err))
		}
		if errors.Is(err, firn.ErrUnavailable) && errors.Is(context.Cause(s.ctx), patience.ErrExpired) {
			return fmt.Errorf("%w; check that --addr has a node's client port, not its HTTP port, or raise --timeout", err)
		}
		if errors.Is(err, firn.ErrUnavailable) {
			return fmt.Errorf("%w; is the cluster running? Start one with firn up, or set its addresses with --addr", err)
		}
		if err != nil {
			return s.patience.Explain(err)
		}
		defer db.Close()
		s.patience.Moved() // the client's own time begins with the call, and is to end first
		s.db = db
		if err := s.protect(cmd); err != nil {
			return err
		}
		s.print.StoreAhead = sync.OnceValue(s.storeAhead)
		return importer.ExplainBeforeStore(s.withSuggestion(cmd, s.patience.Explain(run(s))))
	})
}

// storeAhead is for the ages in a table, which are not worth failing or delaying a command.
func (s *session) storeAhead() time.Duration {
	ctx, cancel := context.WithTimeout(s.ctx, time.Second)
	defer cancel()
	ahead, _ := clockAhead(ctx, s.db)
	return ahead
}

// wantsNotes reports whether to print notes that a script does not need.
func (s *session) wantsNotes() bool { return s.print.Format != "json" || s.forAssistant }

// progress returns a function that shows progress on standard error, and calls moved.
func (s *session) progress(what string, moved func()) func(done, total uint64) {
	return output.Progress(s.err, s.terminalErr, s.now, what, moved)
}

// eraseBar clears the line of a progress bar that has not reached its end.
func (s *session) eraseBar() {
	if s.terminalErr {
		fmt.Fprint(escape.Raw(s.err), "\r\x1b[K")
	}
}

// plural writes a count with its noun.
func plural(n uint64, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}
