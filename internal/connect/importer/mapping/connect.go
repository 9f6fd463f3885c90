package mapping

import (
	"encoding/json"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonline"
)

// outboxTopic and an aggregate's type name the topics of Debezium's outbox.
const outboxTopic = "outbox.event."

// unwrapConnect removes what Kafka Connect's JSON converter puts around a key and a value: an
// envelope with the schema, and the quotes of a string that holds JSON.
func (c *conversion) unwrapConnect() {
	for _, column := range []string{"key", "payload"} {
		i := indexOf(c.row.Columns, column)
		if i < 0 {
			continue
		}
		v := withoutSchema(c.row.Values[i])
		if text := unquote(v.Text); text != v.Text && isDocument([]byte(text)) {
			v = Value{text, Cell}
		}
		c.row.Values[i] = v
	}
}

// withoutSchema returns the payload of {"schema":…,"payload":…}, and any other value as it is.
func withoutSchema(v Value) Value {
	if !v.isObject() || !strings.Contains(v.Text, `"schema"`) {
		return v
	}
	members, _ := jsonline.Members([]byte(v.Text))
	if len(members) != 2 || members[0].Name != "schema" || members[1].Name != "payload" {
		return v
	}
	schema, payload := valueOf(&members[0]), string(members[1].Value)
	switch {
	case schema.Kind != Null && schema.member("type").Kind != String: // an application's own members
		return v
	case payload == "null":
		return Value{}
	}
	return Value{payload, Cell}
}

// unquote returns the content of a JSON string, and any other text as it is.
func unquote(text string) string {
	var content string
	if !strings.HasPrefix(text, `"`) || json.Unmarshal([]byte(text), &content) != nil {
		return text
	}
	return content
}

// outboxAggregate returns the aggregate's type that an outbox's topic names; "": none.
func (c *conversion) outboxAggregate() string {
	if !c.is(kafka) {
		return ""
	}
	if aggregate, ok := strings.CutPrefix(c.row.value("topic").Text, outboxTopic); ok {
		return aggregate
	}
	return ""
}

// outboxID returns the id that the header "id" gives, or zero. Outside an outbox's topic it must
// be a UUID: a number there can be the id of anything.
func (c *conversion) outboxID() firn.ID {
	text := unquote(c.row.value("headers").member("id").Text)
	if c.options.ID != "" || text == "" {
		return firn.ID{}
	}
	if id, ok := parseGUID(text); ok {
		return id
	}
	if c.outboxAggregate() != "" {
		return firn.NameID(idNamespace, text)
	}
	return firn.ID{}
}
