package replication

import (
	"context"
	"io"

	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/replication/raftlog"
)

// Entry is one committed command from the Raft log.
type Entry struct {
	Index, Term uint64
	Data        []byte // see command.AppendEntry
}

// Machine is the state that the commands build. In a node it is the engine.
//
// One goroutine calls Apply, in the order of the log. All other methods must be
// safe for concurrent use, also during Apply.
type Machine interface {
	// Apply applies entries with growing indexes, all above Applied. For each
	// entry it returns one result per item. Its effect depends only on the entries
	// and on what was applied before. An error is final: nothing may be applied
	// after it.
	Apply(entries []Entry) ([][]command.Result, error)

	// Applied returns the last applied entry, which may not be durable yet. Right
	// after the machine was opened, it is the last durable one.
	Applied() (index, term uint64)

	// Flush makes everything durable that was applied so far, and returns the last
	// durable entry.
	Flush() (index, term uint64, err error)

	// WaitApplied waits until Applied is at or above index, or ctx ends.
	WaitApplied(ctx context.Context, index uint64) error

	// Chain returns the hash chain after the newest command. ChainAt returns the
	// hash after the last command at or below index, a multiple of ChainEvery. ok
	// is false if it is not known yet or no longer known.
	Chain() (index, hash uint64)
	ChainAt(index uint64) (hash uint64, ok bool)

	// Identity returns zero until command.SetIdentity is applied.
	Identity() (cluster, history [16]byte)

	// ClusterVersion returns 0 until a command.Version is applied. It is never
	// higher than Knows, the highest version that the machine supports.
	ClusterVersion() uint64
	Knows() uint64

	// Layer answers another replica that has lost a part of the data that all
	// replicas have. Only the machines know the format of question and answer (see
	// [Node.AskLayer]).
	Layer(question []byte) (answer []byte, err error)

	// Image makes a full copy of what is applied, for a replica that is too far
	// behind. It returns once the image's size is known.
	Image(ctx context.Context) (*Image, error)

	// Receive starts to receive such a copy. The copy is stored separately from
	// the machine's data. After Finish, it replaces the data when the machine is
	// next opened. See raftlog.Images for the guarantees about id.
	Receive(id string, index, term uint64) (raftlog.Receiver, error)
}

// ProgressReporter is a Machine whose Apply may take longer than Timing.Stall, as long as
// the result of Progress keeps changing. Progress must not block.
type ProgressReporter interface {
	Progress() uint64
}

// Image is a copy that is sent to another replica.
type Image struct {
	Index, Term uint64 // of the last command that it contains
	Size        int64  // exact number of bytes in Data
	Data        io.ReadCloser

	// Offer is sent to the receiver's Options.AnswerOffer before Data is read. Omit gets
	// the answer, leaves out of Data what the receiver has, and returns the new Size. If
	// Omit is nil, nothing is offered.
	Offer []byte
	Omit  func(answer []byte) (size int64, err error)

	// Sending is called before Data is read, once the receiver has answered. It may be nil.
	Sending func(to string)
}

// ChainEvery is the distance between the indexes at which replicas compare
// hashes.
const ChainEvery = 256
