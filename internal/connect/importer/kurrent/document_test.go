//go:build integration

package kurrent

import (
	"fmt"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/kurrentdb"
)

// The values are those that KurrentDB's class StreamMetadata gives.
func TestReadDocument(t *testing.T) {
	const none, two = "0 0s 0", "2 0s 0" // $maxCount, $maxAge, $tb
	for data, want := range map[string]string{
		`{"$maxCount":2,"$maxAge":60,"$tb":3,"own":[null,1.5]}`: "2 1m0s 3",
		`{"$tb":9223372036854775807}`:                           "0 0s 9223372036854775807",
		`{"$tb":9223372036854776000}`:                           none,
		`{"$maxCount":2,"$maxAge":null}`:                        none,
		`{"$maxCount":2.0}`:                                     none,
		`{"$maxCount":2e0}`:                                     none,
		`{"$maxCount":"2"}`:                                     none,
		`{"$maxCount":2,"$tb":-1}`:                              two,
		`{"$maxCount":2,"$tb":-9223372036854775808}`:            two,
		`{"$maxCount":2,"$maxAge":0,"$cacheControl":-5}`:        two,
		`{"$maxCount":2,"$maxAge":922337203686}`:                none,
		`{"$maxCount":2,"$cacheControl":null}`:                  none,
		`{"$maxCount":2,"$tmp":false}`:                          two,
		`{"$maxCount":2,"$tmp":1}`:                              none,
		`{"$maxCount":2,"$acl":{"$r":"a","$mw":["a","b"]}}`:     two,
		`{"$maxCount":2,"$acl":null}`:                           none,
		`{"$maxCount":2,"$acl":{"$r":null}}`:                    none,
		`{"$maxCount":2,"$acl":{"$r":["a",1]}}`:                 none,
		`{"$maxCount":2,"$acl":{"read":"a"}}`:                   none,
		`{"$maxCount":5,"$maxCount":2,"a":1,"a":2}`:             two,
		`{"$maxCount":null,"$maxCount":2}`:                      none,
		`{"$MaxCount":2}`:                                       none,
		"\ufeff" + `{"$maxCount":2}`:                            two,
		`{'$maxCount':2,'a':'it\'s "so", }'}`:                   two,
		`{$maxCount : 2, a: [NaN,], }`:                          two,
		`{"$maxCount":0x10,"$tb":010}`:                          "16 0s 8",
		`{"$maxCount":2} and more`:                              two,
		"{\"$maxCount\":2,\"a\":\"\xff\n\"}":                    two,
		`{"$maxCount":2 /* why */}`:                             none,
		`{"$maxCount":2`:                                        none,
		`[{"$maxCount":2}]`:                                     none,
		``:                                                      none,
	} {
		d := readDocument(firn.JSON, []byte(data))
		if got := fmt.Sprint(d.Limits.MaxCount, d.Limits.MaxAge, d.TruncateBefore); got != want {
			t.Errorf("%s: got %s, want %s", data, got, want)
		}
		if atPort, err := kurrentdb.ParseMetadata(d.Document()); err != nil || !d.hidesLike(atPort) {
			t.Errorf("%s: the port misreads %s: %v", data, d.Document(), err)
		}
	}
	equal(t, readDocument(kurrentdb.Binary, []byte(`{"$tb":1}`)).TruncateBefore, 0)
}
