package keys

import (
	"encoding/json"
	"time"

	"github.com/firndb/firn/engine/record"
)

// scavengedBody is the data of the event that records a scavenge.
type scavengedBody struct {
	AgesAsOf string `json:"ages_as_of,omitempty"` // where it is not the event's own time
}

// ScavengedData returns the data of the event that records a scavenge at a time,
// which evaluated ages by another time.
func ScavengedData(micros, ages int64) []byte {
	if ages == micros {
		return []byte("{}")
	}
	data, _ := json.Marshal(scavengedBody{record.Time(ages).Format(time.RFC3339Nano)}) // a string always encodes
	return data
}

// ParseScavengedData returns the time by which a scavenge has evaluated ages.
func ParseScavengedData(micros int64, data []byte) (ages int64, err error) {
	var body scavengedBody
	if err := json.Unmarshal(data, &body); err != nil || body.AgesAsOf == "" {
		return micros, err
	}
	at, err := time.Parse(time.RFC3339Nano, body.AgesAsOf)
	return record.Micros(at), err
}
