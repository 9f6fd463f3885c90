package query

import (
	"context"
	"errors"
	"reflect"
	"runtime/debug"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn/server/internal/views/schema"
)

// machine is the instance of SQLite that runs one connection: WebAssembly translated to Go, with
// all its state in one block of memory.
//
// SQLite looks for an interrupt only between the rounds of a loop. One round can take hours, with
// thousands of operations on values of megabytes, or with one JSON function on many paths. No
// list of functions prevents that, as even + reads a long text to its end.
//
// The translated code finds its memory through a pointer to a slice. It follows that pointer again
// in each function and after each call, and checks every access against the slice's length. To halt
// a query, the pointer is set to an empty slice. SQLite's next access is then an index out of
// range: an ordinary panic, in translated code, on the query's goroutine.
//
// The memory itself stays as it is until that goroutine discards the instance. So whatever SQLite
// has called runs on undisturbed, and must end soon by itself; see package sqlfunc. The reasons are in
// docs/internals/decisions/halting-queries.md.
//
// The library promises no stable interface for any of this. If a new release changes it, machineOf
// or TestTimeLimit fails.
type machine struct {
	env    *sqlite3.ExtEnv
	memory **[]byte // the pointer of the translated code
}

// noMemory is what a halted machine sees. It is never written.
var noMemory []byte

// stackBytes is the size of SQLite's stack, which is at the start of its memory and grows down.
const stackBytes = 64 << 10

var errStack = errors.New("stack overflow in SQLite")

func machineOf(c *sqlite3.Conn) (*machine, error) {
	m := &machine{}
	load := func(env *sqlite3.ExtEnv) noExtension {
		m.env = env
		return noExtension{}
	}
	if err := c.ExtensionInit(load, func() (_, _, _, _ int64) { return 0, 0, 0, 0 }); err != nil {
		return nil, err
	}
	field := reflect.ValueOf(m.env.Module).Elem().FieldByName("memory")
	if !field.Equal(reflect.ValueOf(&m.env.Buf)) { // in type and value
		return nil, errors.New("this release of go-sqlite3 cannot interrupt queries; build with the release in Firn's go.mod")
	}
	m.memory = (**[]byte)(field.Addr().UnsafePointer())
	return m, nil
}

type noExtension struct{}

func (noExtension) Xsqlite3_extension_init(_, _, _ int32) int32 { return 0 }

// run calls use, and halts the machine when ctx ends. A halted machine can only be discarded.
func (m *machine) run(ctx context.Context, use func() error) (halted bool, err error) {
	// The index of the write-ahead log is a mapped file, so an error of the disk comes as a fault.
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	stop := context.AfterFunc(ctx, m.halt)
	err = schema.Guarded(use)
	halted = !stop()
	switch {
	case !errors.Is(err, schema.ErrPanicked):
	case halted:
		err = ctx.Err()
	case *m.env.X__stack_pointer() < 0:
		err = errStack
	}
	return halted, err
}

// halt may be called from any goroutine, also after discard.
//
// The write races with SQLite's reads on purpose. It is one word, so by Go's memory model each read
// sees the old pointer or the new one, and both are valid.
//
//go:norace
func (m *machine) halt() { *m.memory = &noMemory }

func (m *machine) memoryBytes() int { return len(m.env.Buf) }

// discard closes the files and cursors, and frees the memory. It runs no code of SQLite, whose
// own close refuses while a statement is open. A reader has nothing to lose by that.
func (m *machine) discard() { _ = schema.Guarded(m.env.Close) }
