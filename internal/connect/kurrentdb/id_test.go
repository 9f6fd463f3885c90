package kurrentdb

import (
	"strings"
	"testing"

	"github.com/firndb/firn/internal/connect/kurrentdb/pb"
)

func TestFormsOfAnID(t *testing.T) {
	const want = "01890a5d-ac96-774b-bcce-b302099a8057"
	for _, text := range []string{want, strings.ToUpper(want), "{" + want + "}", strings.ReplaceAll(want, "-", "")} {
		if id, err := ParseID(&pb.UUID{String_: &text}); err != nil || id.String() != want {
			t.Errorf("%s: got %s, %v", text, id, err)
		}
	}
	for _, text := range []string{"", "01890a5d", want + "00"} {
		if id, err := ParseID(&pb.UUID{String_: &text}); err == nil {
			t.Errorf("%q was taken as %s", text, id)
		}
	}
}
