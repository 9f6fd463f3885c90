package file

import (
	"encoding/json"
	"errors"
	"io"
	"regexp"
	"strings"

	"github.com/firndb/firn/internal/connect/importer/mapping"
)

// kafkaText is what kafka-console-consumer and kcat -K print. All parts but the value are
// optional:
//
//	CreateTime:1772355600000 ⇥ Partition:0 ⇥ Offset:7 ⇥ name:value,name:value ⇥ key ⇥ value
var kafkaText = format{"console output", splitKafka}

var (
	kafkaColumns = []string{"ts", "partition", "offset", "headers", "key", "payload"}
	kafkaLabels  = map[string]int{"CreateTime": 0, "LogAppendTime": 0, "Partition": 1, "Offset": 2}

	kafkaLabel  = regexp.MustCompile(`^(?:(CreateTime|LogAppendTime|Partition|Offset|Delivery|Epoch):(-?\d+|NOT_PRESENT)|NO_TIMESTAMP)(\t| ?[-:|,;] ?| )`)
	kafkaKey    = regexp.MustCompile(`^((?:(?:NO_HEADERS|[^\t\d][^\t]*:[^\t]*)\t)?[^\t{,;|]*?)(\t| ?[-:|,;=] ?| )(?:\{|"\{|null$|NULL$)`)
	kafkaRemark = regexp.MustCompile(`^(% |Processed a total of \d+ messages)`) // from standard error
)

func isKafkaText(head string) bool {
	for line := range strings.Lines(head) {
		if line = strings.TrimSpace(line); line != "" && !kafkaRemark.MatchString(line) {
			m := kafkaKey.FindStringSubmatchIndex(line)
			return kafkaLabel.MatchString(line) || m != nil && json.Valid([]byte(line[m[5]:]))
		}
	}
	return false
}

func splitKafka(text io.Reader, do func(*record) error) error {
	return eachLine(text, func(r *record) error {
		if kafkaRemark.Match(r.text) {
			return nil
		}
		if r.err == nil {
			r.row, r.err = kafkaRow(string(r.text))
		}
		return do(r)
	})
}

func kafkaRow(line string) (mapping.Row, error) {
	row := mapping.Row{Columns: kafkaColumns, Values: make([]mapping.Value, len(kafkaColumns))}
	set := func(i int, text string) {
		if text != "" && !strings.EqualFold(text, "null") {
			row.Values[i] = mapping.Value{Text: text, Kind: mapping.Cell}
		}
	}
	separator := ""
	for m := kafkaLabel.FindStringSubmatch(line); m != nil; m = kafkaLabel.FindStringSubmatch(line) {
		if i, ok := kafkaLabels[m[1]]; ok {
			set(i, m[2])
		}
		line, separator = line[len(m[0]):], m[3]
	}
	parts, err := kafkaParts(line, separator)
	if err != nil {
		return row, err
	}
	if len(parts) == 3 {
		parts[0] = kafkaHeaders(parts[0])
	}
	for i, part := range parts {
		set(len(kafkaColumns)-len(parts)+i, part)
	}
	return row, nil
}

// kafkaParts returns the last one, two or three of headers, key and value. separator is "" if
// the line has not shown it yet.
func kafkaParts(line, separator string) ([]string, error) {
	if separator == "\t" || strings.Contains(line, "\t") {
		parts := strings.SplitN(line, "\t", 3)
		if len(parts) == 3 && strings.HasPrefix(parts[1], "{") && !json.Valid([]byte(parts[1])) { // a tab within the value
			return strings.SplitN(line, "\t", 2), nil
		}
		return parts, nil
	}
	if strings.HasPrefix(line, "{") {
		return []string{line}, nil
	}
	if strings.ContainsAny(separator, "|;") {
		if before, value, ok := strings.Cut(line, separator+"{"); ok {
			return append(strings.SplitN(before, separator, 2), "{"+value), nil
		}
	}
	if m := kafkaKey.FindStringSubmatchIndex(line); m != nil {
		return []string{line[:m[3]], line[m[5]:]}, nil
	}
	if key := strings.TrimRight(line, ":|,;="); key != line && !strings.ContainsAny(key, `"{}`) {
		return []string{key, ""}, nil
	}
	return nil, errors.New("this is not a key and a value in JSON; if values are empty or have several lines, export with kcat -J")
}

// kafkaHeaders converts a:1,b:2 to the list that kcat -J writes.
func kafkaHeaders(text string) string {
	var pairs []string
	for part := range strings.SplitSeq(text, ",") {
		if name, value, ok := strings.Cut(part, ":"); ok && !strings.ContainsAny(name, `" `) {
			pairs = append(pairs, name, value)
		} else if len(pairs) > 0 {
			pairs[len(pairs)-1] += "," + part
		}
	}
	b, _ := json.Marshal(pairs) // strings cannot fail
	return string(b)
}
