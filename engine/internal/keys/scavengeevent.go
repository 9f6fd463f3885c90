package keys

import (
	"encoding/json"
	"time"

	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/record"
)

// scavengedBody is the data of the event that records a scavenge.
type scavengedBody struct {
	AgesAsOf string        `json:"ages_as_of,omitempty"` // where it is not the event's own time
	Kept     *command.Kept `json:"kept,omitempty"`
}

// ScavengedData returns the data of the event that records a scavenge at a time,
// which evaluated ages by another time.
func ScavengedData(micros, ages int64, kept *command.Kept) []byte {
	body := scavengedBody{Kept: kept}
	if ages != micros {
		body.AgesAsOf = record.Time(ages).Format(time.RFC3339Nano)
	}
	data, _ := json.Marshal(body) // strings and numbers always encode
	return data
}

// ParseScavengedData returns the time by which a scavenge has evaluated ages, and what it has kept.
func ParseScavengedData(micros int64, data []byte) (ages int64, kept *command.Kept, err error) {
	var body scavengedBody
	if err := json.Unmarshal(data, &body); err != nil || body.AgesAsOf == "" {
		return micros, body.Kept, err
	}
	at, err := time.Parse(time.RFC3339Nano, body.AgesAsOf)
	return record.Micros(at), body.Kept, err
}
