//go:build integration

package file

import (
	"encoding/csv"
	"errors"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"
)

// TestCSVIsSplitAsByTheStandardLibrary holds that a file has the same cells as in the releases
// that used encoding/csv, and so the same sums.
func TestCSVIsSplitAsByTheStandardLibrary(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	pieces := []string{"a", ",", ",", " ", `"`, `""`, `"b,"`, "\n", "\r\n", "\r"}
	for range 3000 {
		text := ""
		for range random.IntN(12) {
			text += pieces[random.IntN(len(pieces))]
		}
		standard := csv.NewReader(strings.NewReader(text))
		standard.FieldsPerRecord, standard.TrimLeadingSpace = -1, true
		all, wantErr := standard.ReadAll()
		if errors.Is(wantErr, csv.ErrBareQuote) { // those releases refused the file
			continue
		}
		var got, want [][]string
		for _, row := range all {
			if len(row) > 1 || row[0] != "" {
				want = append(want, row)
			}
		}
		err := (&table{separator: ','}).rows(strings.NewReader(text), func(_ int, cells []cell) error {
			var row []string
			for _, c := range cells {
				row = append(row, strings.ReplaceAll(c.text, "\r\n", "\n"))
			}
			if len(row) > 1 || row[0] != "" {
				got = append(got, row)
			}
			return nil
		})
		if (err == nil) != (wantErr == nil) || err == nil && !reflect.DeepEqual(got, want) {
			t.Fatalf("%q gives %q, %v; want %q, %v", text, got, err, want, wantErr)
		}
	}
}

func TestLineEndsInAQuotedCell(t *testing.T) {
	if got := imported(t, "stream,type,note\r\na-1,T,\"a\r\nb\nc\"\r\n", "--data", "."); !strings.Contains(got, `"note":"a\r\nb\nc"}`) {
		t.Error(got)
	}
}

func TestARowOfSeparators(t *testing.T) {
	for _, separator := range []string{",", "\t"} {
		wantRefused(t, strings.ReplaceAll("stream,type,data\na,T,1"+strings.Repeat(",", 5000), ",", separator), "more than 2000 columns")
	}
}

func TestQuoteWithinAnUnquotedCell(t *testing.T) {
	got := imported(t, "stream,type,item,note\na-1,T,27\" monitor,\"a,b\"\na-2,T,5\",the \"best\"\n", "--data", ".")
	if !strings.Contains(got, `"item":"27\" monitor","note":"a,b"`) || !strings.Contains(got, `"item":"5\"","note":"the \"best\""`) {
		t.Error(got)
	}
	wantRefused(t, "stream,type,data\n"+`a-1,T,{""a"":1}"`, "unbalanced quotes")
}
