package jq

import (
	"context"
	"fmt"
	"maps"
	"slices"
)

// All runs the program on null, and returns all its results. Together they have the limits of one
// result, and more than most of them are an error. Errors are as for [Program.Run].
func (p *Program) All(ctx context.Context, most int, values ...any) ([]any, error) {
	results, _, err := p.onMachine(ctx, func(m *machine) (any, error) {
		m.enter(ctx, values)
		defer m.leave()
		return m.collect(most)
	})
	all, _ := results.([]any)
	return all, err
}

func (m *machine) collect(most int) (any, error) {
	all := []any{}
	for outputs := m.outputs(nil); ; {
		output, ok := outputs.Next()
		switch err, failed := output.(error); {
		case m.budget.stopped != nil:
			return nil, m.budget.stopped
		case failed:
			return nil, err
		case !ok:
			result, err := m.settled(all)
			if err == nil {
				err = m.checkDigits(all)
			}
			if err != nil {
				return nil, err
			}
			return result, m.refuseJoins(all)
		case len(all) == most:
			return nil, fmt.Errorf("it gives more than %d values, which is the limit", most)
		}
		all = append(all, output)
	}
}

// refuseJoins ends a run whose result has a string that it has joined from amounts. The next program
// gets the result as JSON, and could not tell that string from an amount.
func (m *machine) refuseJoins(result any) error {
	if len(m.joins) == 0 {
		return nil
	}
	var parts []any
	switch result := result.(type) {
	case string:
		if j, joined := m.joins[idOf(result)]; joined {
			return m.doubt(true, j)
		}
	case []any:
		parts = result
	case map[string]any:
		for _, name := range slices.Sorted(maps.Keys(result)) {
			parts = append(parts, result[name])
		}
	}
	for _, part := range parts {
		if err := m.refuseJoins(part); err != nil {
			return err
		}
	}
	return nil
}
