package cloudevents

import (
	"encoding/base64"
	"fmt"

	"github.com/firndb/firn/internal/encoding/jsonline"
)

// Base64 reads bytes that are written in base64.
func Base64(m *jsonline.Member) ([]byte, error) {
	text, err := m.String()
	if err != nil {
		return nil, err
	}
	return decodeText(m.Name, text)
}

func decodeText(name, text string) ([]byte, error) {
	b, err := base64.StdEncoding.DecodeString(text)
	if err != nil {
		return nil, fmt.Errorf("%s is not base64: %v", name, err)
	}
	return b, nil
}
