package proof

import (
	"fmt"
	"strings"

	"golang.org/x/mod/sumdb/tlog"

	"github.com/firndb/firn"
)

// state is the tree that the sealer has decided on. It is durable before that tree is signed, so
// a sealer that continues after a crash signs the same tree, and never another of its size.
type state struct {
	tree    tlog.Tree
	history firn.ID // of the store; zero: nothing is sealed yet
}

func (s state) String() string { return fmt.Sprintf("%d\n%s\n%s\n", s.tree.N, s.tree.Hash, s.history) }

func (d Directory) readState() (s state, err error) {
	text, err := d.readFile(stateFile)
	if err != nil {
		return s, err
	}
	fields, ok := strings.Fields(string(text)), false
	if len(fields) == 3 {
		s.tree, ok = parseTree(fields[0], fields[1])
	}
	if !ok || s.history.UnmarshalText([]byte(fields[2])) != nil {
		return s, d.damaged("%s cannot be read", stateFile)
	}
	return s, nil
}
