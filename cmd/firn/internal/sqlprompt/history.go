package sqlprompt

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// savedBytesMax keeps large pastes out of the history, whose file is read whole at each start.
const savedBytesMax = 10 << 10

// history has the earlier inputs, oldest first.
type history struct {
	inputs []string
	path   string // empty if the history is only in memory
}

// historyEntry is a line of the history file.
type historyEntry struct {
	Time  time.Time `json:"datetime"`
	Input string    `json:"block"`
}

func (h *history) Len() int        { return len(h.inputs) }
func (h *history) At(i int) string { return h.inputs[i] }

// load creates the file if it is missing, and skips lines that are not entries.
func (h *history) load(path string) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	f, err := os.OpenFile(path, os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return err
	}
	lines, err := io.ReadAll(f)
	if err := errors.Join(err, f.Close()); err != nil {
		return err
	}
	for line := range bytes.Lines(lines) {
		var entry historyEntry
		if json.Unmarshal(line, &entry) == nil {
			h.remember(entry.Input)
		}
	}
	h.path = path
	return nil
}

func (h *history) remember(input string) (isNew bool) {
	if isRepeated := h.Len() > 0 && h.At(h.Len()-1) == input; isRepeated || input == "" {
		return false
	}
	h.inputs = append(h.inputs, input)
	return true
}

func (h *history) add(input string) error {
	input = strings.Trim(input, " \t\n")
	if len(input) > savedBytesMax {
		return nil
	}
	if isNew := h.remember(input); !isNew || h.path == "" {
		return nil
	}
	f, err := os.OpenFile(h.path, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
	if err != nil {
		return err
	}
	err = json.NewEncoder(f).Encode(historyEntry{time.Now(), input})
	return errors.Join(err, f.Close())
}
