package appendline

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
)

// ParseLine is [Parse] for a line of a file or a body. If the JSON is not laid out as one
// object a line, the error says so.
func ParseLine(text []byte, defaults Line) (Line, error) {
	l, err := Parse(text, defaults)
	if err != nil {
		if problem := layoutProblem(bytes.TrimSpace(text)); problem != "" {
			err = errors.New(problem)
		}
	}
	return l, err
}

func layoutProblem(text []byte) string {
	if bytes.HasPrefix(text, []byte("[")) {
		return "found a JSON array; use one object per line, as jq -c '.[]' prints them"
	}
	if !bytes.HasPrefix(text, []byte("{")) {
		return ""
	}
	decoder := json.NewDecoder(bytes.NewReader(text))
	switch err := decoder.Decode(new(json.RawMessage)); {
	case errors.Is(err, io.ErrUnexpectedEOF):
		return "the JSON object does not end on this line; use one complete object per line, as jq -c . prints them"
	case err != nil:
		return ""
	}
	switch rest := text[decoder.InputOffset():]; {
	case bytes.HasPrefix(rest, []byte("\r")):
		return "the lines end in a carriage return alone; save them with line feeds"
	case bytes.HasPrefix(bytes.TrimSpace(rest), []byte(",")):
		return "a comma follows the JSON object; use one object per line, without commas between them"
	case bytes.HasPrefix(bytes.TrimSpace(rest), []byte("{")):
		return "a second JSON object follows the first; use one object per line, as jq -c . prints them"
	}
	return ""
}
