package cloudevents

import (
	"bytes"
	"encoding/json"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonline"
)

// StreamOf says which stream a line is meant for that [Parse] refuses, as far as
// that is certain; "" where it is not.
func StreamOf(line []byte) string {
	stream := ""
	if members, err := jsonline.Members(line); err == nil {
		for i := range members {
			if members[i].Name == "subject" {
				stream, _ = members[i].String()
			}
		}
	} else if bytes.Count(line, []byte(`"subject"`)) == 1 { // two could be two events on one line
		stream = subjectBefore(line)
	}
	if strings.ContainsRune(stream, '\uFFFD') || firn.CheckStreamName(stream) != nil {
		return ""
	}
	return stream
}

// subjectBefore returns the subject of an object that is damaged further on.
func subjectBefore(line []byte) string {
	d := json.NewDecoder(bytes.NewReader(line))
	if open, err := d.Token(); err != nil || open != json.Delim('{') {
		return ""
	}
	for {
		name, err := d.Token()
		if err != nil {
			return ""
		}
		if name == "subject" {
			value, _ := d.Token()
			text, _ := value.(string)
			return text
		}
		if err := d.Decode(new(json.RawMessage)); err != nil {
			return ""
		}
	}
}
