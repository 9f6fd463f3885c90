package mapping

import (
	"cmp"
	"encoding/json"
	"strings"
)

// kafkaMessage makes a message's headers an object. If its value is a whole CloudEvent, it
// converts that, and reports so.
func (c *conversion) kafkaMessage() (isCloudEvent bool) {
	if i := indexOf(c.row.Columns, "headers"); i >= 0 {
		c.row.Values[i] = headersObject(c.row.Values[i])
	}
	c.sentKey = c.get(fieldStream).Text
	c.unwrapConnect()
	payload := c.row.value("payload")
	if c.options.Data != "" || !strings.Contains(payload.Text, `"specversion"`) || payload.member("specversion").Kind == Null {
		return false
	}
	stream := c.text(fieldStream)
	if c.options.Stream == "" {
		stream = cmp.Or(payload.member("subject").Text, stream)
	}
	given := Options{Stream: "=" + stream}
	if c.options.Type != "" {
		given.Type = "=" + c.text(fieldType)
	}
	c.event = c.cloudEvent([]byte(payload.Text), &given)
	c.event.Err = cmp.Or(c.event.Err, addTags(&c.event, c.options.Tags, c.row))
	sent, err := c.time(fieldTime)
	c.event.Time, c.event.LooseTime, c.event.Err = cmp.Or(c.event.Time, sent), true, cmp.Or(c.event.Err, err)
	return true
}

// headersObject converts ["a","1","b","2"] and {"a":["1"],"b":["2"]}, which kcat writes, to
// {"a":"1","b":"2"}. A header that is repeated has a list of values.
func headersObject(v Value) Value {
	var pairs []*string
	lists := map[string][]*string{}
	if json.Unmarshal([]byte(v.Text), &pairs) != nil && json.Unmarshal([]byte(v.Text), &lists) != nil {
		return v
	}
	for i := 0; i+1 < len(pairs); i += 2 {
		if name := pairs[i]; name != nil {
			lists[*name] = append(lists[*name], pairs[i+1])
		}
	}
	headers := map[string]any{}
	for name, values := range lists {
		if headers[name] = values; len(values) == 1 {
			headers[name] = values[0]
		}
	}
	b, _ := json.Marshal(headers) // strings cannot fail
	return Value{string(b), JSON}
}
