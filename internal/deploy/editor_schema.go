package deploy

import (
	_ "embed"
	"encoding/json"

	"github.com/firndb/firn"
)

// EditorSchema is a JSON Schema (draft-07) for each document of a directory of definitions. It
// accepts what the parsers accept, and knows the same keys; the tests of firn schema editor check that.
//
//go:embed editor_schema.json
var EditorSchema string

const editorSchemaID = "urn:firn:definitions"

// refuseEditorSchema names the cause if [EditorSchema], of any release, was saved among the definitions.
func refuseEditorSchema(path string, text []byte) error {
	var schema struct {
		ID string `json:"$id"`
	}
	if json.Unmarshal(text, &schema) != nil || schema.ID != editorSchemaID {
		return nil
	}
	return firn.Errorf(firn.ErrInvalid, "%s: this is the schema for editors, not a definition; give it a hidden name, such as .firn.schema.json, or move it out of the directory", path)
}
