package cloudevents

import "testing"

func TestStreamOfAWrongLine(t *testing.T) {
	for line, want := range map[string]string{
		`{"specversion":"0.3","id":"1","subject":"order-1"}`:                 "order-1",
		`{"specversion":"1.0","id":"1","subject":"order-1","data":{"n":1}},`: "order-1",
		"{\"id\":\"1\",\"subject\":\"order-1\",\"data\":\"M\xfcller\"}":      "order-1",
		"{\"id\":\"M\xfcller\",\"subject\":\"order-1\"}":                     "order-1",
		`{"id":"1","subject":"order-1","data":{"x":`:                         "order-1",
		"{\"id\":\"1\",\"subject\":\"M\xfcller\"}":                           "", // of which stream, only the file's encoding tells
		`{"id":"1","subject":"order-1 "}`:                                    "", // order-1 may be meant
		`{"id":"1","data":{"subject":"order-1"}}`:                            "",
		`{"id":"1","data":{"subject":"order-1"}},`:                           "",
		`{"id":"1","subject":"order-1"}{"id":"2","subject":"order-2"}`:       "",
		`{"id":"1","source":{"id":"2","subject":"order-2"}`:                  "",
		`{"id":"1","subject":"order-1","subject":"order-2"}`:                 "",
		`{"id":"1","subject":17}`:                                            "",
		`{"id":"1","subj`:                                                    "",
		`[`:                                                                  "",
		`id,type`:                                                            "",
	} {
		if got := StreamOf([]byte(line)); got != want {
			t.Errorf("%s is for %q, want %q", line, got, want)
		}
	}
}
