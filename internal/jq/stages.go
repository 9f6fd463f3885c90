package jq

import "github.com/itchyny/gojq"

// Stage is one part of the outermost pipeline of an expression.
type Stage struct {
	Text string // without comments, and with standard spaces
	Sets string // the field of the input in which it assigns; "" if it is no such assignment
}

// Stages splits an expression at its outermost pipes. One that is not valid is a single stage.
func Stages(text string) []Stage {
	q, err := gojq.Parse(text)
	if err != nil {
		return []Stage{{Text: text}}
	}
	return stagesOf(q)
}

func stagesOf(q *gojq.Query) []Stage {
	if len(q.FuncDefs) > 0 {
		return []Stage{{Text: q.String()}}
	}
	if q.Op == gojq.OpPipe && len(q.Patterns) == 0 {
		return append(stagesOf(q.Left), stagesOf(q.Right)...)
	}
	stage := Stage{Text: q.String()}
	switch q.Op {
	case gojq.OpAssign, gojq.OpModify, gojq.OpUpdateAdd, gojq.OpUpdateSub, gojq.OpUpdateAlt:
		if target := q.Left.Term; target != nil && target.Type == gojq.TermTypeIndex {
			if name, isNamed := memberName(target.Index); isNamed {
				stage.Sets = name
			}
		}
	}
	return []Stage{stage}
}
