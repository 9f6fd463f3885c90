package jq

import (
	"bytes"
	"encoding/json"
	"maps"
	"math"
	"slices"
	"strconv"
)

// approximations says what the inexact numbers among a state's measurements stand for. Without it the
// next run would take their digits as exact, and three thirds would be less than 1.
//
// It follows the JSON of an encoded state, and has the same form in memory, so that a result cannot
// depend on whether the state was decoded. Each record begins with recordStart, which JSON never has:
//
//	0.3333333333333333 20/60     a quotient
//	1.4142135623730951 ~2e-15    an estimate, and its slack
//	"byDay"                      the array or object that has the preceding numbers
type approximations []byte

const (
	recordStart = "\x1e"

	approximationsBytesMax = 8 << 10 // bounds the cost of find
	fractionBytesMax       = 40      // fractions are not reduced, so they can grow with each event

	// A number this short is taken to be exact; see plainDigits. Records are found by their digits,
	// so an estimate of 1 would make every 1 inexact.
	plainBytes = plainDigits + len("0.")
)

func (a approximations) begin(number json.Number) approximations {
	return append(append(append(a, recordStart...), number...), ' ')
}

// find returns the rest of a number's record, or nil.
func (a approximations) find(number json.Number) []byte {
	if len(a) == 0 || len(number) <= plainBytes {
		return nil
	}
	var buffer [32]byte
	_, rest, _ := bytes.Cut(a, approximations(buffer[:0]).begin(number))
	record, _, _ := bytes.Cut(rest, []byte(recordStart))
	return record
}

// recordedOperand takes what find has returned.
func recordedOperand(near float64, record []byte) operand {
	if num, den, isQuotient := bytes.Cut(record, []byte("/")); isQuotient {
		return operand{near, slackOf(near), json.Number(num), json.Number(den)}
	}
	slack, _ := strconv.ParseFloat(string(record[len("~"):]), 64) // withNumber wrote it
	return operand{near: near, slack: slack}
}

func (a approximations) withNumber(number json.Number, x operand) approximations {
	a = a.begin(number)
	if x.num != nil {
		if with := appendOperand(append(appendOperand(a, x.num), '/'), x.den); len(with)-len(a) <= fractionBytesMax {
			return with
		}
	}
	// In .mean += (.x - .mean) / 3 the errors cancel, but their bound would grow exponentially.
	slack := min(x.slack, max(1e-9, math.Abs(x.near)*1e-12))
	return strconv.AppendFloat(append(a, '~'), slack, 'g', -1, 64)
}

func appendOperand(text []byte, v any) []byte {
	switch v := v.(type) {
	case int:
		return strconv.AppendInt(text, int64(v), 10)
	case float64:
		return strconv.AppendFloat(text, v, 'f', -1, 64)
	}
	return appendValue(text, v)
}

func (a approximations) withField(name string) approximations {
	return appendString(append(a, recordStart...), name)
}

// recordApproximations ends a run that has changed the state. What it cannot record rounds the run.
func (m *machine) recordApproximations(s *State) {
	a := m.recording[:0]
	for i := range s.fields {
		f, before := &s.fields[i], len(a)
		switch isScalar := f.parts == 1; {
		case isScalar && !m.isInexact(f.value):
		case m.isMeasurement(f.name, f.extent()):
			if a = m.appendApproximations(a, f.value); !isScalar && len(a) > before {
				a = a.withField(f.name)
			}
			s.inexact = s.inexact || isScalar || len(a) > before // a short number gets no record
		case bytes.Contains(m.stored, a[before:].withField(f.name)): // it has grown too large
			m.rounded = true
		}
		if len(a) > approximationsBytesMax {
			m.rounded, a = true, a[:before]
			break
		}
	}
	m.recording, s.approximations = a, append(s.approximations[:0], a...)
}

func (m *machine) appendApproximations(a approximations, v any) approximations {
	switch value := v.(type) {
	case json.Number:
		if x, isNew := m.inexact[idOf(string(value))]; isNew && len(value) > plainBytes {
			return a.withNumber(value, x)
		}
		if record := m.stored.find(value); record != nil {
			return append(a.begin(value), record...)
		}
	case []any:
		for _, item := range value {
			a = m.appendApproximations(a, item)
		}
	case map[string]any:
		if m.hasInexact(v) {
			for _, name := range slices.Sorted(maps.Keys(value)) { // of equal digits, the first record counts
				a = m.appendApproximations(a, value[name])
			}
		}
	}
	return a
}
