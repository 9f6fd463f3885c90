package cloudevents

import (
	"fmt"

	"github.com/firndb/firn/internal/encoding/jsonline"
)

// membersMax limits the objects that a node takes apart for a request: short members take
// thirty times the memory of their text. Data is never taken apart.
const membersMax = 4096

func (p *parser) checkMembers(what string, object []byte) error {
	if p.strict && jsonline.HasMoreMembers(object, membersMax) {
		return fmt.Errorf("%s has more than %d fields; move them into the data", what, membersMax)
	}
	return nil
}
