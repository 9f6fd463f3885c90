package jsonapi

import (
	"bytes"
	"encoding/json"
	"reflect"
	"testing"
	"time"

	"github.com/firndb/firn"
)

func TestMarshalAndUnmarshal(t *testing.T) {
	type object struct {
		Lease   time.Duration      `json:"lease"`
		Lag     time.Duration      `json:"lag_seconds"`
		Elapsed time.Duration      `json:"elapsed_ms"`
		Source  []byte             `json:"source"`
		Raw     json.RawMessage    `json:"raw"`
		State   firn.ScheduleState `json:"state"`
		Names   []string           `json:"names"`
	}
	sent := object{90 * time.Second, 1500 * time.Millisecond, 1001 * time.Microsecond, []byte("a < b"), json.RawMessage(`[1]`), firn.ScheduleNone, nil}
	const want = `{"lease":"1m30s","lag_seconds":1.5,"elapsed_ms":1.001,"source":"a < b","raw":[1],"state":"none","names":[]}` + "\n"
	var out bytes.Buffer
	if err := WriteLine(&out, sent); err != nil || out.String() != want {
		t.Fatalf("got %s, %v; want %s", &out, err, want)
	}
	var got object
	sent.Names = []string{}
	if err := Unmarshal(out.Bytes(), &got); err != nil || !reflect.DeepEqual(got, sent) {
		t.Errorf("got %+v, %v; want %+v", got, err, sent)
	}
}

// HTTP leaves out some fields. A tag "-" would take them from a user's own JSON too.
func TestPlainJSONKeepsAllFields(t *testing.T) {
	type all struct {
		Definition firn.Definition
		Column     firn.Column
		Appended   firn.Appended
	}
	sent := all{
		firn.Definition{Class: firn.FoldDefinition, Source: []byte{0xff}},
		firn.Column{StaticType: firn.DecimalColumn, Scale: 2},
		firn.Appended{InputUnchecked: true, RetryAssumed: true},
	}
	text, err := json.Marshal(sent)
	if err != nil {
		t.Fatal(err)
	}
	var got all
	if err := json.Unmarshal(text, &got); err != nil || !reflect.DeepEqual(got, sent) {
		t.Errorf("got %+v, %v; want %+v", got, err, sent)
	}
}
