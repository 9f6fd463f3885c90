package views

import (
	"context"
	"errors"
	"runtime/debug"

	"github.com/ncruces/go-sqlite3"
)

// machine is the instance of SQLite that runs one connection: WebAssembly translated to Go, with
// all its state in one block of memory.
//
// SQLite looks for an interrupt only between the rounds of a loop. One round can take hours, with
// thousands of operations on values of megabytes, or with one JSON function on many paths. No
// list of functions prevents that, as even + reads a long text to its end. So a query that must
// end loses the access to its memory. Its next step is a fault, which becomes a panic in its
// goroutine alone, and the instance is discarded.
//
// The library shows the instance only to extensions, and promises no stable interface for that.
// TestTimeLimit and TestMemoryLimit fail if a new release changes what is used here.
type machine struct {
	env    *sqlite3.ExtEnv
	memory []byte // all that it may grow to
}

// stackBytes is the size of SQLite's stack, which is at the start of its memory and grows down.
const stackBytes = 64 << 10

var errStack = errors.New("stack overflow in SQLite")

func machineOf(c *sqlite3.Conn) (*machine, error) {
	m := &machine{}
	load := func(env *sqlite3.ExtEnv) noExtension {
		m.env, m.memory = env, env.Buf[:cap(env.Buf)]
		return noExtension{}
	}
	//lint:ignore SA1019 its successor needs Go 1.27
	return m, sqlite3.ExtensionInit(c, load, func() (_, _, _, _ int64) { return 0, 0, 0, 0 })
}

type noExtension struct{}

func (noExtension) Xsqlite3_extension_init(_, _, _ int32) int32 { return 0 }

// run calls use, and halts the machine when ctx ends. A halted machine can only be discarded.
func (m *machine) run(ctx context.Context, use func() error) (halted bool, err error) {
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	done := make(chan struct{})
	stop := context.AfterFunc(ctx, func() {
		defer close(done)
		revoke(m.memory)
	})
	err = guarded(use)
	if halted = !stop(); halted {
		<-done // the addresses may belong to another once the machine is discarded
	}
	switch {
	case !errors.Is(err, errPanicked):
	case halted:
		err = ctx.Err()
	case *m.env.X__stack_pointer() < 0:
		err = errStack
	}
	return halted, err
}

// discard closes the files and cursors, and frees the memory. It runs no code of SQLite, whose
// own close refuses while a statement is open. A reader has nothing to lose by that.
func (m *machine) discard() { _ = m.env.Close() }
