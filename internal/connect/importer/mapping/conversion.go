package mapping

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/firndb/firn/internal/connect/importer"
	"github.com/firndb/firn/internal/encoding/jsonline"
)

// conversion turns one row into an event.
type conversion struct {
	*Mapper
	layout *layout
	row    *Row
	event  importer.Event
	kept   []jsonline.Member // values that have no place in an event but its metadata

	sentKey string // of a Kafka message, with its quotes
}

func (c *conversion) get(f field) Value   { return c.layout.get(f, c.row) }
func (c *conversion) text(f field) string { return c.scalar(f).Text }

// is reports whether the row is of a system, in any of its versions.
func (c *conversion) is(s *system) bool {
	return c.layout.system == s || s == axon && c.layout.system == axon5
}

func (c *conversion) warn(warning string) { c.event.Warnings = append(c.event.Warnings, warning) }

// scalar returns a field that is a name, a number or a time. In a file's table, spaces around it
// are padding.
func (c *conversion) scalar(f field) Value {
	v := c.get(f).scalar()
	if c.row.Delimited {
		v.Text = strings.TrimSpace(v.Text)
	}
	if c.is(kafka) {
		v.Text = unquote(v.Text)
	}
	return v
}

// wrong returns an error that names a field's column.
func (c *conversion) wrong(f field, err error) error {
	if setup, ok := err.(*SetupError); ok {
		return needs(setup.Flags, "%s: %s", c.layout.labels[f], setup.Problem)
	}
	return fmt.Errorf("%s: %w", c.layout.labels[f], err)
}

// keep puts a field's column into the metadata, because the event does not hold it as it is.
func (c *conversion) keep(f field) {
	if i := c.layout.column(f); i >= 0 {
		c.keepColumn(i)
	}
}

func (c *conversion) keepColumn(i int) {
	name := c.row.name(i)
	if !slices.ContainsFunc(c.kept, func(m jsonline.Member) bool { return m.Name == name }) {
		c.kept = append(c.kept, jsonline.Member{Name: name, Value: c.row.json(i)})
	}
}

func (c *conversion) convert() error {
	if c.is(kafka) {
		if isCloudEvent := c.kafkaMessage(); isCloudEvent {
			return c.event.Err
		}
	}
	if c.event.Skip = c.skipReason(); c.event.Skip != "" {
		return nil
	}
	// Payloads are decoded first, because other fields can be members of them. The stream is
	// needed even if that fails.
	if err := cmp.Or(c.decode(fieldData), c.decode(fieldMetadata), c.stream()); err != nil {
		return err
	}
	if err := cmp.Or(c.version(), c.eventType(), c.data(), c.times(), c.tags()); err != nil {
		return err
	}
	d := &c.event.Draft
	d.CorrelationID, d.CausationID = c.text(fieldCorrelation), c.text(fieldCausation)
	if err := cmp.Or(c.givenID(), c.metadata()); err != nil {
		return err
	}
	identity := &c.event.Identity
	identity.InTable, identity.Redelivered = c.row.Delimited, c.is(kafka)
	if d.ID.IsZero() && c.is(kafka) {
		identity.Derived, d.ID = true, c.outboxID()
	}
	if d.ID.IsZero() {
		identity.Derived, d.ID = true, c.contentID()
	}
	c.warnOfColumns()
	identity.Unique = !identity.Derived && c.options.ID == "" && (c.is(marten) || c.is(rails) || c.is(messageDB))
	if c.is(marten) {
		c.martenState()
	} else if c.is(rails) {
		c.orderByLink()
	}
	return nil
}

// skipReason says what a row is if it is the system's own bookkeeping.
func (c *conversion) skipReason() string {
	isSystem := func(f field) bool { return strings.HasPrefix(c.text(f), "$") }
	switch {
	case c.is(marten) && c.text(fieldType) == "tombstone":
		return "Marten's tombstones of failed transactions"
	case c.is(kafka) && c.row.value("payload").Kind == Null:
		return "Kafka's tombstones (messages without a value)"
	case (c.is(kurrentDB) || c.is(firnRead) || c.is(rails)) && (isSystem(fieldStream) || isSystem(fieldType)):
		return "system events and links (their stream or type begins with $)"
	}
	return ""
}

// name returns a field that every event needs.
func (c *conversion) name(f field) (string, error) {
	v, flag := c.scalar(f), flagNames[f]
	switch {
	case v.Text == "" && c.is(kafka) && c.options.selector(f) == "":
		return "", needs("--"+flag+" payload.FIELD", "the message does not name its %s (which can also be headers.NAME, or a constant, '=NAME')", flag)
	case v.Text == "":
		return "", c.wrong(f, needs("", "it is empty, and every event needs a %s", flag))
	case v.Kind == JSON && (v.isObject() || v.Text[0] == '['), strings.HasPrefix(v.Text, `{"`):
		return "", c.wrong(f, needs("--"+flag+" COLUMN.FIELD", "%#.40q is JSON, not a name", v.Text))
	}
	return v.Text, nil
}

func (c *conversion) eventType() (err error) {
	if text := c.text(fieldSchema); text != "" {
		if n, err := strconv.ParseUint(strings.TrimSuffix(text, ".0"), 10, 32); err == nil {
			c.event.Draft.Schema = uint32(n)
		} else {
			c.keep(fieldSchema)
		}
	}
	c.event.Draft.Type, err = c.name(fieldType)
	return err
}

func (c *conversion) version() error {
	text := c.text(fieldVersion)
	if text == "" {
		return nil
	}
	n, err := strconv.ParseUint(strings.TrimSuffix(text, ".0"), 10, 62)
	if err != nil {
		return c.wrong(fieldVersion, needs("--version =", "%.40q is not an integer, so it cannot be the event's version in its stream", text))
	}
	c.event.Version = importer.Version{Column: c.layout.labels[fieldVersion], Number: int64(n), First: c.layout.system.first}
	c.event.Version.Guessed = c.is(generic) || c.options.Version != "" || c.options.Stream != ""
	if c.fromZero = c.fromZero || n == 0; c.fromZero && c.is(generic) {
		c.event.Version.First = 0
	}
	return nil
}

func (c *conversion) times() (err error) {
	e := &c.event
	if e.Time, err = c.time(fieldTime); err != nil {
		return err
	}
	occurred, err := c.time(fieldOccurred)
	e.Time, e.Draft.Occurred, e.LooseTime = cmp.Or(e.Time, occurred), cmp.Or(occurred, e.Time), true
	return err
}

func (c *conversion) time(f field) (time.Time, error) {
	text, reader := c.text(f), c.reader
	if text == "" {
		return time.Time{}, nil
	}
	if c.is(kafka) && c.options.Time == "" {
		if ms, err := strconv.ParseInt(text, 10, 48); err == nil && ms > 0 {
			return time.UnixMilli(ms).UTC(), nil
		} else if err == nil {
			return time.Time{}, nil // the message has no time
		}
	}
	if reader.zone == nil && c.layout.system.utc {
		reader.zone = time.UTC
	}
	t, warning, err := reader.read(text)
	if err != nil {
		return t, c.wrong(f, err)
	}
	if warning != "" {
		c.warn(c.layout.labels[f] + ": " + warning)
		c.event.UnsureTime = true
	}
	return t, nil
}
