package main

import (
	"fmt"
	"io"
	"strings"
)

// confirm asks on a terminal whether to continue. Without a terminal, the
// command line was the answer.
func (s *session) confirm(yes bool, question string) error {
	if yes || !s.terminalIn {
		return nil
	}
	return s.ask(question)
}

// ask reads the answer from the terminal that shows the question, because standard input may have a
// definition, or the lines of a shell's loop. Without one it reads standard input. No answer is a no.
func (s *session) ask(question string) error {
	if s.patience != nil { // a command without a cluster has none
		s.patience.Rest()
		defer s.patience.Moved()
	}
	in, isTerminal := s.in, s.terminalIn
	if !isTerminal && s.openTerminal != nil {
		if terminal, err := s.openTerminal(); err == nil {
			defer terminal.Close()
			in, isTerminal = terminal, true
		}
	}
	if name := s.contexts.protecting; name != "" {
		question = "[" + name + "] " + question
	}
	fmt.Fprintf(s.err, "%s [y/N] ", question)
	answers := make(chan string, 1)
	go func() { answers <- readAnswer(in) }()
	var answer string
	select {
	case answer = <-answers:
	case <-s.ctx.Done(): // Ctrl-C
		_, _ = fmt.Fprintln(s.err)
		return errDeclined
	}
	switch {
	case isYes(answer):
		return nil
	case answer == "n", answer == "no", isTerminal:
		return errDeclined
	}
	return fmt.Errorf("%w, because no confirmation could be read from standard input; add --yes to skip the prompt", errDeclined)
}

func isYes(answer string) bool {
	answer = strings.ToLower(strings.TrimSpace(answer))
	return answer == "y" || answer == "yes"
}

// readAnswer reads one line without a buffer, which would take the input of the next command.
func readAnswer(in io.Reader) string {
	const bytesMax = 4096
	var line []byte
	for next := make([]byte, 1); len(line) < bytesMax; line = append(line, next[0]) {
		if _, err := io.ReadFull(in, next); err != nil || next[0] == '\n' {
			break
		}
	}
	return strings.ToLower(strings.TrimSpace(string(line)))
}
