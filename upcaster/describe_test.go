package upcaster

import (
	"fmt"
	"testing"

	"github.com/firndb/firn"
)

func TestDescriptions(t *testing.T) {
	d, err := Parse([]byte(`upcaster: u
steps:
  - {type: A, from: 1, to: 2, rename: {/a~1b: /c, /t: /u}, drop: [/u], convert: {/c: number}, default: {/d/e: 1}}
  - {type: A, from: 2, to: 2, renameType: B, jq: .}
tags: [{type: A, version: 2, key: k, value: /x/y}, {type: A, key: s, value: stream}]
personal: [{type: A, subject: k, item: /l/*/id, replace: {/l/*/name: ""}}]`), firn.BinaryNumbers)

	if err != nil {
		t.Fatal(err)
	}
	registry, err := NewRegistry(d)
	if err != nil {
		t.Fatal(err)
	}
	steps := registry.For("").DescribeSteps("A", 0)
	for _, c := range [][2]string{
		{fmt.Sprint(d.DescribeSteps()[0]), "{A A 1 2 [[a/b] [t]] [[a/b] [t] [u]] [[c] [u] []] [[c]] [[c] [d e]] <nil>}"},
		{fmt.Sprintf("%d %s %s", len(steps), steps[1].NewType, steps[1].Program), "2 B ."},
		{fmt.Sprint(registry.For("").Versions()), "map[A:[1 2] B:[2]]"},
		{fmt.Sprint(d.Tags[0].Reads()), "2 [x y]"},
		{fmt.Sprint(d.Tags[1].Reads()), "0 []"},
		{fmt.Sprint(d.Personal[0].Reads()), "0 [[l * name] [l * id]]"},
	} {
		if c[0] != c[1] {
			t.Errorf("got %s, want %s", c[0], c[1])
		}
	}
}
